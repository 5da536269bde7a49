import { DoyenError } from '../base/error.ts';

/**
 * Hands each chunk of a request's body to `add`, which returns whether the chunk was kept. Rejects when
 * the body breaks off.
 */
export type ReadBody = (add: (chunk: Uint8Array) => boolean) => Promise<void>;

/** The body of a guarded request is over its bound, or broke off. */
export class BodyRefused extends Error {
  readonly status: 400 | 413;

  constructor(status: 400 | 413, options?: { readonly cause: unknown }) {
    super(status === 413 ? 'the body is too large' : 'the body broke off', options);
    this.status = status;
  }
}

/** The bodies that one guard has in memory, and how large they may be: each, and all together. */
export class RequestBodies {
  readonly #maxBodyBytes: number;
  #heldBytes = 0;

  constructor(maxBodyBytes: number) {
    this.#maxBodyBytes = maxBodyBytes;
  }

  /**
   * Reads a body and gives it to `use`. The body counts as held until `use` has settled, since it stays in
   * memory while the request waits for its turn.
   * @throws BodyRefused, or DoyenError `busy` when all bodies together are too large.
   */
  async hold<Result>(
    readBody: ReadBody,
    use: (body: Uint8Array<ArrayBuffer>) => Promise<Result>,
  ): Promise<Result> {
    let bytes = new Uint8Array(0);
    let sizeBytes = 0;
    let refusal: Error | undefined;
    const resize = (size: number) => {
      this.#heldBytes += size - sizeBytes;
      sizeBytes = size;
    };
    const add = (chunk: Uint8Array) => {
      refusal ??= this.#refusalOf(sizeBytes + chunk.byteLength, chunk.byteLength);
      if (refusal) {
        bytes = new Uint8Array(0);
        resize(0);
        return false;
      }
      bytes = withRoom(bytes, sizeBytes + chunk.byteLength);
      bytes.set(chunk, sizeBytes);
      resize(sizeBytes + chunk.byteLength);
      return true;
    };
    try {
      await readBody(add).catch(brokeOff);
      if (refusal) throw refusal;
      bytes = bytes.slice(0, sizeBytes);
      return await use(bytes);
    } finally {
      resize(0);
    }
  }

  #refusalOf(sizeBytes: number, addedBytes: number): Error | undefined {
    if (sizeBytes > this.#maxBodyBytes) return new BodyRefused(413);
    if (this.#heldBytes + addedBytes <= MAX_BODIES * this.#maxBodyBytes) return undefined;
    return new DoyenError('busy', 'too many large requests at one time; nothing changed');
  }
}

/** The same bytes with room for more. A list of chunks would take far more memory when each has one byte. */
function withRoom(bytes: Uint8Array<ArrayBuffer>, sizeBytes: number): Uint8Array<ArrayBuffer> {
  if (sizeBytes <= bytes.byteLength) return bytes;
  const larger = new Uint8Array(Math.max(sizeBytes, 2 * bytes.byteLength));
  larger.set(bytes);
  return larger;
}

function brokeOff(cause: unknown): never {
  throw new BodyRefused(400, { cause });
}

/** So many bodies of the largest size fit into memory together: more than a leader sends at one time. */
const MAX_BODIES = 64;
