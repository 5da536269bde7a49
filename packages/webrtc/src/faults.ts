import type { FaultCode, TransportHandler } from '@doyen/core';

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
    this.#handler?.fault(code, withoutCredentials(message), cause);
  }

  clear(code: FaultCode): void {
    this.#active.delete(code);
  }

  close(): void {
    this.#handler = null;
  }
}

/** An error from `iceServers()` or `token()` may quote a URL that has a password or an API key. */
function withoutCredentials(message: string): string {
  return message.replace(/\/\/[^\s/]*@/g, '//').replace(/\?[\w-]+=\S*/g, '');
}
