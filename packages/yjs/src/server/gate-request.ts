import type { FencingToken } from '@doyen/core';
import { isPlausibleEpoch, judge } from '@doyen/core/fence';
import { PARAMS } from '../gate-protocol.ts';

/** What a gate reads of a request: Node's `IncomingMessage` is one. */
export interface GateRequest {
  readonly url?: string | undefined;
}

/** What a gate needs of a server's end of a WebSocket: those of `ws` are such. */
export interface GateSocket {
  readonly readyState?: number;
  close(code: number, reason: string): void;
  terminate?(): void;
  /** Has messages of the client wait until `authorize` has answered. */
  pause?(): void;
  resume?(): void;
  on(event: 'close', listener: (code: number) => void): unknown;
  removeAllListeners?(event: 'message'): unknown;
}

/** What a connection asks for. */
export type Claim =
  /** The connection is none of Doyen's. */
  | { readonly type: 'plain' }
  | { readonly type: 'malformed' }
  | { readonly type: 'leader' | 'guest'; readonly token: FencingToken };

/** Reads the query parameters of a request, which can come from any client. */
export function readClaim({ url = '/' }: GateRequest): Claim {
  const at = url.indexOf('?');
  const query = new URLSearchParams(at < 0 ? '' : url.slice(at));
  const [cluster, epoch, holder] = [PARAMS.cluster, PARAMS.epoch, PARAMS.holder].map((name) =>
    query.get(name),
  );
  if (cluster === null && epoch === null && holder === null) return { type: 'plain' };
  if (!/^[1-9]\d{0,15}$/.test(epoch ?? '')) return { type: 'malformed' };
  const token = { cluster: cluster ?? '', epoch: Number(epoch), holder: holder ?? '' };
  if (!isToken(token)) return { type: 'malformed' };
  return { type: query.get(PARAMS.guest) === '1' ? 'guest' : 'leader', token };
}

/** The document that a request is for, as `@y/websocket-server` reads it: the path. */
export function roomOf({ url = '/' }: GateRequest): string {
  return url.slice(1).split('?', 1)[0] ?? '';
}

/** Whether a token is valid, and a leader can pass its epoch: else it would keep the place for ever. */
function isToken(token: FencingToken): boolean {
  try {
    judge(null, token);
  } catch (_badToken) {
    return false;
  }
  return isPlausibleEpoch(token.epoch, Date.now());
}
