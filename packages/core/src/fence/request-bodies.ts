import { DoyenError } from '../base/error.ts';

/**
 * Passes each body chunk to `add`, which returns whether it was kept. Rejects if the upload is
 * interrupted.
 */
export type ReadBody = (add: (chunk: Uint8Array) => boolean) => Promise<void>;

/** A request body was too large or incomplete. */
export class BodyRefused extends Error {
  readonly status: 400 | 413;

  constructor(status: 400 | 413, options?: { readonly cause: unknown }) {
    super(status === 413 ? 'the body is too large' : 'the body is incomplete', options);
    this.status = status;
  }
}

/** Buffers request bodies, and limits their individual and total size. */
export class RequestBodies {
  readonly #maxBodyBytes: number;
  #heldBytes = 0;

  constructor(maxBodyBytes: number) {
    this.#maxBodyBytes = maxBodyBytes;
  }

  /**
   * Reads a body and passes it to `use`. The body counts toward the total until `use` settles,
   * because it stays in memory while the request is queued.
   * @throws BodyRefused, or DoyenError `busy` if the total limit is exceeded.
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

      bytes = ensureCapacity(bytes, sizeBytes + chunk.byteLength);
      bytes.set(chunk, sizeBytes);
      resize(sizeBytes + chunk.byteLength);
      return true;
    };

    try {
      await readBody(add).catch(throwInterrupted);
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
    return new DoyenError('busy', 'too many concurrent large requests; nothing changed');
  }
}

/** Grows the buffer if needed. A list of chunks would use far more memory for one-byte chunks. */
function ensureCapacity(
  bytes: Uint8Array<ArrayBuffer>,
  sizeBytes: number,
): Uint8Array<ArrayBuffer> {
  if (sizeBytes <= bytes.byteLength) return bytes;
  const larger = new Uint8Array(Math.max(sizeBytes, 2 * bytes.byteLength));
  larger.set(bytes);
  return larger;
}

function throwInterrupted(cause: unknown): never {
  throw new BodyRefused(400, { cause });
}

/** The total limit, in maximum-size bodies. More than a leader normally has in flight. */
const MAX_BODIES = 64;
