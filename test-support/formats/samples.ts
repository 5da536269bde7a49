import { readFileSync } from 'node:fs';

/** Reads frozen samples, one per line. `{ "$hex": "…" }` stands for bytes. */
export function samples<Sample = { type: string }>(name: string): Sample[] {
  const lines = readFileSync(new URL(`${name}.jsonl`, import.meta.url), 'utf8')
    .trim()
    .split('\n');
  return lines.map((line) =>
    JSON.parse(line, (_key, value) => (value?.$hex === undefined ? value : fromHex(value.$hex))),
  );
}

/** An encoded message, and what it means. */
export interface Encoded {
  readonly bytes: Uint8Array;
  readonly message: { readonly type: string };
}

export const fromHex = (hex: string) => Uint8Array.from(Buffer.from(hex, 'hex'));
