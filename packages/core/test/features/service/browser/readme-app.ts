import { webrtc } from '../../../../../webrtc/src/index.ts';
import { join as joinTabs } from '../../../../src/engines/tabs/index.ts';
import * as service from '../../../../src/features/service/index.ts';
import { state } from '../../../../src/features/service/state.ts';
import { type DoyenNode, join as joinMesh } from '../../../../src/index.ts';

const LATENCY_MS = 40;

let connect: (options: { cluster: string }) => Promise<DoyenNode> = joinTabs;

/** Exposes the node to later snippets, which use it without declaring it. */
async function join(options: { cluster: string }): Promise<DoyenNode> {
  const node = await connect(options);
  Object.assign(globalThis, { node });
  return node;
}

/** Makes `join()` connect over WebRTC, and delays every data channel message. */
function enableWebRtc(signaling: string): void {
  const { send } = RTCDataChannel.prototype;
  RTCDataChannel.prototype.send = function (this: RTCDataChannel, data: unknown) {
    const copy = structuredClone(data);
    setTimeout(() => this.readyState === 'open' && Reflect.apply(send, this, [copy]), LATENCY_MS);
  };
  // The long grace period keeps a newcomer on a slow machine from electing itself.
  connect = (options) =>
    joinMesh({
      ...options,
      joinGraceMs: 20_000,
      transport: webrtc({ signaling, secret: 'none', iceServers: [] }),
    });
}

function openDatabase() {
  const rows = new Map<string, unknown>();
  return {
    insertOnce: (id: string, row: unknown) => void rows.set(id, row),
    begin() {
      const entries: unknown[] = [];
      return {
        add: (entry: unknown) => void entries.push(entry),
        commit: () => show(`committed ${entries.splice(0).length}`),
        rollbackUnlessCommitted: () => show(`rolled back ${entries.length}`),
      };
    },
    changes: () => [...rows.values()],
  };
}

const app = {
  /** What the snippets' imports resolve to. */
  modules: {
    '@doyen/core/service': service,
    '@doyen/core/tabs': { join },
  },
  /** Everything passed to `show()` or `console.log()`. */
  output: [] as unknown[],
  join,
  enableWebRtc,
  async run(code: string): Promise<void> {
    await import(URL.createObjectURL(new Blob([code], { type: 'text/javascript' })));
  },
};

const show = (value: unknown) => void app.output.push(value);
console.log = show;
Object.assign(globalThis, service, { app, state, show, openDatabase });

export type App = typeof app;
