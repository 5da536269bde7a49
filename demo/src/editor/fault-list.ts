import { html, keyed, setText } from '../view/element.ts';
import type { Fault } from './fault-log.ts';

/** Renders the fault log. */
export class FaultList {
  readonly #root: HTMLElement;

  constructor(root: HTMLElement) {
    this.#root = root;
  }

  show(faults: readonly Fault[]): void {
    const keys = faults.map(({ at, code, times }) => `${at.getTime()} ${code} ${times}`);
    const rows = keyed(this.#root, keys, () =>
      html('li', {}, html('time'), html('b'), html('span')),
    );
    faults.forEach(({ at, code, message, times }, index) => {
      const [time, name, text] = rows[index]?.children ?? [];
      if (time) setText(time, at.toLocaleTimeString([], { hour12: false }));
      if (name) setText(name, times > 1 ? `${code} ×${times}` : code);
      if (text) setText(text, message);
    });
  }
}
