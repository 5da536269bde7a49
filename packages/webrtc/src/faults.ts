import type { FaultCode, TransportHandler } from '@doyen/core';
import { redactUrls } from '@doyen/core/internal';

interface Details {
  readonly cause?: unknown;
  readonly kind?: string;
}

/** Reports each ongoing problem once, until it clears (W5g). */
export class Faults {
  readonly #active = new Map<FaultCode, Set<string>>();
  #handler: TransportHandler | null;

  constructor(handler: TransportHandler) {
    this.#handler = handler;
  }

  /** `kind` is one of a few fixed strings, so that one cause of a fault does not hide the next. */
  report(code: FaultCode, message: string, { cause, kind = '' }: Details = {}): void {
    const kinds = this.#active.get(code) ?? new Set();
    if (kinds.has(kind)) return;
    this.#active.set(code, kinds.add(kind));
    this.#handler?.fault(code, redactUrls(message), cause);
  }

  clear(code: FaultCode): void {
    this.#active.delete(code);
  }

  close(): void {
    this.#handler = null;
  }
}
