import { inWorker, shared, withLeader } from '../../../../../src/features/shared/index.ts';
import type factory from './database.ts';

const { key = '', hangTimeoutMs } = Object.fromEntries(new URLSearchParams(location.search));
const traffic = { toWorker: 0, largestFromWorker: 0 };

class ObservedWorker extends Worker {
  constructor(url: string) {
    super(url, { type: 'module' });
    this.addEventListener('message', ({ data }) => {
      traffic.largestFromWorker = Math.max(traffic.largestFromWorker, JSON.stringify(data).length);
    });
  }

  override postMessage(message: unknown): void {
    traffic.toWorker += 1;
    super.postMessage(message);
  }
}

const fromScript = (url: string) => inWorker<typeof factory>(() => new ObservedWorker(url));

/**
 * A test can replace `intercept` to delay, drop or forge what a worker sends straight to this page.
 */
const parcels = {
  intercept: (parcel: object, deliver: (data: unknown) => void) => deliver(parcel),
};

globalThis.BroadcastChannel = class extends BroadcastChannel {
  constructor(name: string) {
    super(name);
    if (!name.startsWith('doyen-parcels/')) return;
    this.addEventListener('message', (event) => {
      event.stopImmediatePropagation();
      parcels.intercept(event.data, (data) => this.onmessage?.({ data } as MessageEvent));
    });
  }
};

const db = shared('db', fromScript('/database.js'), {
  keyed: true,
  initial: 0,
  idempotent: ['loop', 'loopLater', 'loopOnWake', 'previous'],
  ...(key === 'visible' && { preferVisible: { afterMs: 500 } }),
  ...(key === 'topics' && { openTimeoutMs: Infinity }),
  ...(hangTimeoutMs && { workerHangTimeoutMs: Number(hangTimeoutMs) }),
})(key);
const heard: unknown[] = [];
if (key) db.listen((event) => heard.push(`${event}`.trim()), { onGap: () => heard.push('gap') });

/** The result, or a serializable description of the error. */
function settle(call: Promise<unknown>): Promise<unknown> {
  return call.catch(({ name, code, message }) => ({ name, code, message }));
}

const channel = new BroadcastChannel('hang');
let duringHang: Promise<unknown> | undefined;

/** By topic: events, `'gap'`, and the message of each error's cause. */
const topics: Record<string, unknown[]> = {};

const page = {
  db,
  topics,
  heard,
  traffic,
  parcels,
  withLeader,
  settle,
  plain: shared('plain', () => ({ ping: () => 'pong' }), { keyed: false }),

  follow(topic: string): void {
    const list: unknown[] = [];
    topics[topic] = list;
    db.listen((event) => list.push(event), {
      topic,
      onGap: () => list.push('gap'),
      onError: ({ cause }) => list.push(Object(cause).message),
    });
  },

  /** Makes many quick calls, after which the worker receives large batches. */
  async warmUp(): Promise<void> {
    for (let round = 0; round < 10; round += 1)
      await Promise.all(Array.from({ length: 64 }, (_, index) => db.api.echo(index)));
  },

  async read(stream: AsyncIterable<unknown>, limit = Infinity) {
    const items: unknown[] = [];
    const read = async () => {
      for await (const item of stream) if (items.push(item) === limit) break;
    };
    return { items, error: await settle(read()) };
  },

  async tryScript(url: string, openTimeoutMs = 20_000) {
    const { api, subscribe } = shared(url, fromScript(url), {
      keyed: false,
      initial: 0,
      openTimeoutMs,
    });
    const code = new Promise((resolve) => subscribe(({ error }) => error && resolve(error.code)));
    return { call: await settle(api.echo(1)), snapshotCode: await code };
  },

  /** Blocks this page in a synchronous request, which uses no core, or else by spinning. */
  async hang({ ms, shouldSpin }: { ms: number; shouldSpin: boolean }) {
    channel.postMessage(Date.now() + ms);
    await db.api.echo(0);

    if (shouldSpin) {
      for (const end = performance.now() + ms; performance.now() < end;);
    } else {
      const request = new XMLHttpRequest();
      request.open('POST', `/wait?ms=${ms}`, false);
      request.send();
    }
  },

  /** Calls by itself once another tab hangs, because WebKit's driver waits for the hung tab. */
  callDuringHang() {
    duringHang ??= new Promise((resolve) => {
      channel.onmessage = async ({ data: endsAt }) => {
        await new Promise((lead) => db.subscribe(({ isLeader }) => isLeader && lead(true)));
        resolve({ size: await db.api.append(), isStillHung: Date.now() < endsAt });
      };
    });
    return duringHang;
  },
};

export type WorkerPage = typeof page;
Object.assign(globalThis, { page });
