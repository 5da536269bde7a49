import type { DoyenNode } from '@doyen/core';
import {
  checkOptions,
  formatValue,
  hasMethods,
  hasTabs,
  type Rules,
  shortHash,
} from '@doyen/core/internal';
import type { Target } from './connection.ts';
import type { Group } from './group.ts';
import { groupAmongTabs, groupOnNode, groupsOn } from './groups.ts';
import { beginLogin } from './login.ts';
import type { UnshareReason } from './messages.ts';
import { HOCUSPOCUS } from './protocols/hocuspocus.ts';
import type { Protocol } from './protocols/protocol.ts';
import { Y_WEBSOCKET } from './protocols/y-websocket.ts';
import { type Route, VirtualSocket } from './virtual-socket.ts';
import { explainUnshared } from './warnings.ts';

/** Shares a connection among the tabs of one browser. */
export interface TabsSocketOptions {
  /**
   * The id of the user who is logged in, or `null` in an app without logins. Only tabs with the
   * same `user` share a connection, because Doyen cannot see whose cookie it carries.
   */
  readonly user: string | null;
  readonly node?: never;
}

/** Shares a y-websocket connection among the members of a cluster. */
export interface NodeSocketOptions {
  /**
   * A node from `join()`. All of its members edit under the leader's login. A member whose URL the
   * leader has not opened itself uses a plain WebSocket.
   */
  readonly node: DoyenNode;
  readonly user?: never;
}

/**
 * Returns a WebSocket class for a Yjs provider's `WebSocketPolyfill` option. Sockets with the same
 * URL, subprotocols and `user` share one connection, which the leading tab holds.
 *
 * The provider behaves as it does on a plain WebSocket. When the leader closes, crashes or hangs,
 * the other sockets stay open, and sync on the next leader's connection. On Hocuspocus, they emit
 * `open` again. Where sharing cannot work, a socket is a plain WebSocket, and logs the reason once
 * per page. Without tabs, as in server rendering, it always is.
 *
 * If a provider is destroyed during a failover, its last edits are sent over a short-lived
 * WebSocket. The browser warns before it closes a page whose edits are held up.
 *
 * A socket never sees the document, so also call `guardListeners()` for it.
 *
 * @param protocol - What the provider speaks.
 * @param options - `user`, or with y-websocket `node`.
 * @throws TypeError for an unknown protocol or option, or unless exactly one of `user` and `node`
 * is given.
 * @example
 * const WebSocketPolyfill = sharedSocket('y-websocket', { user: session.userId });
 * const provider = new WebsocketProvider('wss://sync.example', 'notes', doc, {
 *   WebSocketPolyfill,
 * });
 */
export function sharedSocket(
  protocol: 'y-websocket',
  options: TabsSocketOptions | NodeSocketOptions,
): typeof WebSocket;
/**
 * Returns a WebSocket class for the `WebSocketPolyfill` option of a y-websocket or Hocuspocus
 * provider. Sockets with the same URL, subprotocols and `user` share one connection, which the
 * leading tab holds.
 *
 * When the leader closes, crashes or hangs, the other sockets stay open, and sync on the next
 * leader's connection. On Hocuspocus, they emit `open` again. Where sharing cannot work, a socket
 * is a plain WebSocket. A Hocuspocus provider older than version 4 is reported as an uncaught
 * error.
 *
 * @param protocol - What the provider speaks.
 * @param options - The `user` whose tabs share the connection.
 * @throws TypeError for an unknown protocol or option, or if `user` is missing.
 */
export function sharedSocket(
  protocol: 'y-websocket' | 'hocuspocus',
  options: TabsSocketOptions,
): typeof WebSocket;
export function sharedSocket(name: string, options: Options): typeof WebSocket {
  const protocol = checkArguments(name, options);
  const { user, node } = options;
  if (user) beginLogin(user);

  // Start answering other members now. If this node leads without a socket of its own, their
  // requests would otherwise go unanswered until they time out.
  if (node) groupsOn(node);

  /** The keys whose sockets are always plain, because sharing would fail in the same way again. */
  const unshared = new Set<string>();

  function routeTo(given: string, subprotocols: readonly string[]): Route {
    const url = resolve(given);
    // Members may reach one site under different host names, as a phone and a laptop do on a local
    // network. A root-relative URL is therefore hashed as given, or their keys would differ.
    const address = node && /^\/(?!\/)/.test(given) ? given : url;
    const key = shortHash(JSON.stringify([name, address, subprotocols, user]));

    return {
      url: url ?? given,
      subprotocols,
      attach(listener) {
        // An invalid URL is left to a plain WebSocket, which throws the usual error for it.
        if (!url || unshared.has(key)) return null;
        const group = groupOf(key, { protocol, url, subprotocols, user }, node);
        return group ? group.add(listener) : null;
      },
      onUnshare(reason, cause) {
        if (PERMANENT_REASONS.includes(reason)) unshared.add(key);
        if (reason === 'storage-cleared') hasStaleLocks = true;
        explainUnshared(reason, cause);
      },
    };
  }

  return class extends VirtualSocket {
    constructor(url: string | URL, subprotocols: string | readonly string[] = []) {
      super(routeTo(String(url), [subprotocols].flat()));
    }
  } as unknown as typeof WebSocket;
}

interface Options {
  readonly user?: string | null;
  readonly node?: DoyenNode;
}

function groupOf(key: string, target: Target, node: DoyenNode | undefined): Group | null {
  if (!node) return hasTabs() && !hasStaleLocks ? groupAmongTabs(key, target) : null;
  if (node.state !== 'left' && node.state !== 'failed') return groupOnNode(node, key, target);
  explainUnshared('node-ended');
  return null;
}

/** Returns the absolute `ws:` or `wss:` URL, or `null` if there is none. */
function resolve(given: string): string | null {
  try {
    const { href } = new URL(given, globalThis.location?.href);
    const url = href.replace(/^http/, 'ws');
    return /^wss?:[^#]*$/.test(url) ? url : null;
  } catch {
    // The WebSocket constructor reports it.
    return null;
  }
}

function checkArguments(name: string, options: Options): Protocol {
  const protocol = [Y_WEBSOCKET, HOCUSPOCUS].find((each) => each.name === name);
  const fail = (problem: string): never => {
    const example = `sharedSocket('${protocol?.name ?? 'y-websocket'}', { user: userId })`;
    throw new TypeError(
      `sharedSocket(): ${problem}. Call it as ${example}, with user: null in an app without logins.`,
    );
  };

  if (!protocol) {
    return fail(`the protocol must be 'y-websocket' or 'hocuspocus', got ${formatValue(name)}`);
  }

  const { user, node } = options ?? {};
  if (user === undefined && node === undefined) fail('user is required');
  if (user !== undefined && node !== undefined) fail('pass user or node, but not both');
  if (node !== undefined && protocol !== Y_WEBSOCKET) {
    fail("node works only with 'y-websocket', because Hocuspocus authorizes each user");
  }

  checkOptions(RULES, options, 'sharedSocket()');
  return protocol;
}

const RULES: Rules<Options> = {
  user: {
    expected: 'a string, or null in an app without logins',
    isMet: (user) => user === null || typeof user === 'string',
  },
  node: {
    expected: 'the result of await join()',
    isMet: (node) => hasMethods(node, 'channel', 'inspect'),
  },
};

const PERMANENT_REASONS: readonly UnshareReason[] = ['address-in-use', 'too-large'];

/**
 * Once site data is cleared, this page cannot see the locks of newer tabs, so it must not join them
 * again (B8c).
 */
let hasStaleLocks = false;
