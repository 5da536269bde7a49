import { decodeAny, encodeAny } from 'lib0/buffer';
import * as Y from 'yjs';

const BINARY = 'application/octet-stream';

/**
 * Sends what the server lacks, and applies what this page lacks. Repeating it is harmless.
 * Returns the server's receipt, an encoded snapshot of the insertions and deletions that it has.
 */
export async function sync(doc: Y.Doc, url: string, stored = Y.emptySnapshot, keepalive = false) {
  const body = encodeAny({
    update: Y.encodeStateAsUpdate(doc, Y.encodeStateVector(stored.sv)),
    stateVector: Y.encodeStateVector(doc),
  });
  const response = await fetch(url, {
    method: 'POST',
    headers: { 'content-type': BINARY },
    body: new Uint8Array(body),
    keepalive,
    signal: AbortSignal.timeout(120_000),
  });

  const type = response.headers.get('content-type'); // a login page has status 200 too
  if (!response.ok || type !== BINARY) throw new Error(`Cannot save: ${response.status} ${type}`);

  const { update, receipt } = decodeAny(new Uint8Array(await response.arrayBuffer()));
  Y.applyUpdate(doc, update, 'server'); // without an origin, Undo would remove the loaded text
  return receipt as Uint8Array;
}
