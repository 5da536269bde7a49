import type { FencingToken } from '@doyen/core';
import { judge } from '@doyen/core/fence';
import { isPlausibleEpoch } from '@doyen/core/internal';
import { PARAMS } from '../common/gate-protocol.ts';

/** The part of an HTTP request that the gate reads. Node's `IncomingMessage` satisfies it. */
export interface GateRequest {
  readonly url?: string | undefined;
}

/** The part of a server-side WebSocket that the gate uses. Sockets from `ws` satisfy it. */
export interface GateSocket {
  readonly readyState?: number;
  close(code: number, reason: string): void;
  terminate?(): void;
  /** Holds back client messages while `authorize` runs. */
  pause?(): void;
  resume?(): void;
  on(event: 'close', listener: (code: number) => void): unknown;
  removeAllListeners?(event: 'message'): unknown;
}

/** The role that a connection requests. */
export type Claim =
  /** An ordinary y-websocket client without a fencing token. */
  | { readonly type: 'plain' }
  | { readonly type: 'malformed' }
  | { readonly type: 'leader' | 'guest'; readonly token: FencingToken };

/** Parses a request's untrusted query parameters. */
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

/** Reads the document name from the path, as `@y/websocket-server` does. */
export function roomOf({ url = '/' }: GateRequest): string {
  return url.slice(1).split('?', 1)[0] ?? '';
}

/** Also rejects implausibly high epochs, which would lock out every later leader. */
function isToken(token: FencingToken): boolean {
  try {
    judge(null, token);
  } catch {
    // `judge()` throws for a malformed token, and the gate then refuses the request.
    return false;
  }
  return isPlausibleEpoch(token.epoch, Date.now());
}
