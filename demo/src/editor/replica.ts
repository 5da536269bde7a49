import { combine, type DoyenNode, join, type Transport } from '@doyen/core';
import { browserKey } from '@doyen/core/tabs';
import { broadcastChannel } from '@doyen/core/transport';
import { webrtc } from '@doyen/webrtc';
import { sharedSocket } from '@doyen/yjs';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import { colorOf, nameOf } from '../name.ts';
import type { EditorAddress } from './address.ts';
import { FaultLog } from './fault-log.ts';
import { SocketCounter } from './socket-counter.ts';

/**
 * This tab's replica of the document, with its node and provider. Dispatches `change` when the page
 * needs to render.
 */
export class Replica extends EventTarget {
  readonly node: DoyenNode;
  readonly provider: WebsocketProvider;
  readonly text: Y.Text;
  readonly faults = new FaultLog();
  readonly sockets: SocketCounter;

  static async open(address: EditorAddress): Promise<Replica> {
    // There is no key if storage is blocked. The tab still joins, but browsers cannot be counted.
    const browser = await browserKey().catch(() => null);
    const node = await join({
      cluster: address.cluster,
      transport: transportTo(address),
      ...(browser !== null && { meta: { browser } }),
    });
    return new Replica(node, address);
  }

  private constructor(node: DoyenNode, address: EditorAddress) {
    super();
    this.node = node;
    const doc = new Y.Doc();
    this.text = doc.getText('text');
    // Nothing may be awaited between `join()` and this line. A leader shares only a URL that its
    // own page has opened, so a member that asked in between would get a socket of its own.
    this.provider = new WebsocketProvider(address.sync, address.room, doc, {
      WebSocketPolyfill: sharedSocket('y-websocket', { node }),
      // y-websocket's own BroadcastChannel would sync this browser's tabs even without the shared
      // socket.
      disableBc: true,
    });
    this.provider.awareness.setLocalStateField('user', userOf(node.id));
    this.sockets = new SocketCounter(address.counts, () => this.#changed());
    this.#listen();
  }

  /** The number of distinct browsers, or `null` if any member has no browser key. */
  get browsers(): number | null {
    const keys = this.node.members.map(
      ({ meta }) => (meta as { browser?: unknown } | null)?.browser,
    );
    return keys.every((key) => typeof key === 'string') ? new Set(keys).size : null;
  }

  #listen(): void {
    const { node, provider } = this;
    const changed = () => this.#changed();
    const moved = () => {
      void this.sockets.refresh();
      changed();
    };
    const events = ['memberjoin', 'membersuspect', 'memberalive', 'memberupdate'] as const;
    for (const type of events) node.addEventListener(type, changed);
    node.addEventListener('memberleave', changed);
    node.addEventListener('statechange', ({ error }) => {
      if (error) this.faults.add(error.code, error.message);
      changed();
    });
    node.addEventListener('fault', ({ code, message }) => this.#logFault(code, message));
    node.leadership.addEventListener('change', moved);
    provider.on('status', moved);
    provider.on('sync', changed);
    provider.on('closed', ({ code, reason }) => this.#logFault(`close code ${code}`, reason));
  }

  #logFault(code: string, message: string): void {
    this.faults.add(code, message);
    this.#changed();
  }

  #changed(): void {
    this.dispatchEvent(new Event('change'));
  }
}

/** Connects to this browser's tabs directly and to other browsers over WebRTC. */
function transportTo({ signaling }: EditorAddress): Transport {
  if (typeof RTCPeerConnection === 'undefined') return broadcastChannel();
  return combine(broadcastChannel(), webrtc({ signaling }));
}

/** Returns the awareness `user` field that y-codemirror.next expects. */
function userOf(id: string): Readonly<Record<'name' | 'color' | 'colorLight', string>> {
  const color = colorOf(id);
  return { name: nameOf(id), color, colorLight: color.replace(')', ' / 28%)') };
}
