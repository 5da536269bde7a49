// The format of a journal file. Each line is `<length> <checksum> <JSON string>`, where the length
// is that of the whole line in bytes, and both numbers are hexadecimal.

export interface DecodedLines {
  readonly texts: string[];
  /** The number of bytes that the intact lines occupy. */
  readonly length: number;
  /** Whether the remaining bytes are anything other than an interrupted append. */
  readonly isDamaged: boolean;
}

export async function encodeLine(text: string): Promise<Uint8Array> {
  const body = new TextEncoder().encode(`${JSON.stringify(text)}\n`);
  const line = new Uint8Array(PREFIX_BYTES + body.length);
  line.set(new TextEncoder().encode(await prefixOf(body)));
  line.set(body, PREFIX_BYTES);
  return line;
}

/** Decodes lines up to the first that is not intact. */
export async function decodeLines(bytes: Uint8Array<ArrayBuffer>): Promise<DecodedLines> {
  const decoder = new TextDecoder();
  const texts: string[] = [];
  let length = 0;

  while (length < bytes.length) {
    const rest = bytes.subarray(length);
    const prefix = decoder.decode(rest.subarray(0, PREFIX_BYTES));
    const body = rest.subarray(PREFIX_BYTES, rest.indexOf(NEWLINE) + 1);
    if (prefix !== (await prefixOf(body))) {
      return { texts, length, isDamaged: !isTorn(rest, prefix) };
    }

    texts.push(JSON.parse(decoder.decode(body)));
    length += PREFIX_BYTES + body.length;
  }

  return { texts, length, isDamaged: false };
}

/** The first 64 bits of a SHA-256 hash, in hexadecimal. */
export async function checksumOf(bytes: Uint8Array<ArrayBuffer>): Promise<string> {
  const hash = new DataView(await crypto.subtle.digest('SHA-256', bytes));
  return hash.getBigUint64(0).toString(16).padStart(16, '0');
}

async function prefixOf(body: Uint8Array<ArrayBuffer>): Promise<string> {
  return `${(PREFIX_BYTES + body.length).toString(16).padStart(8, '0')} ${await checksumOf(body)} `;
}

/**
 * An interrupted append leaves a single line that is cut short, or has zeros where a block was
 * never written. Any other line may have been acknowledged, so dropping it could lose data.
 */
function isTorn(rest: Uint8Array, prefix: string): boolean {
  const declared = /^[0-9a-f]{8}/.test(prefix) ? Number.parseInt(prefix.slice(0, 8), 16) : Infinity;
  if (rest.length > declared || rest.subarray(0, -1).includes(NEWLINE)) return false;
  return rest.includes(0) || (rest.length < declared && rest.at(-1) !== NEWLINE);
}

const PREFIX_BYTES = 26;
const NEWLINE = 10;
