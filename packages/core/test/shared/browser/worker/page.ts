import { inWorker, shared, withLeader } from '../../../../src/features/shared/index.ts';
import type factory from './database.ts';

const { key = '', hangTimeoutMs } = Object.fromEntries(new URLSearchParams(location.search));
const fromScript = (url: string) =>
  inWorker<typeof factory>(() => new Worker(url, { type: 'module' }));

const db = shared('db', fromScript('/database.js'), {
  keyed: true,
  initial: 0,
  retry: ['loop', 'loopLater', 'previous'],
  ...(hangTimeoutMs && { workerHangTimeoutMs: Number(hangTimeoutMs) }),
})(key);
if (key) db.subscribe(() => undefined);

/** The result, or a serializable description of the error. */
function settle(call: Promise<unknown>): Promise<unknown> {
  return call.catch(({ name, code, message }) => ({ name, code, message }));
}

const channel = new BroadcastChannel('hang');
let duringHang: Promise<unknown> | undefined;

const page = {
  db,
  withLeader,
  settle,
  plain: shared('plain', () => ({ ping: () => 'pong' })),

  async read(stream: AsyncIterable<unknown>, limit = Infinity) {
    const items: unknown[] = [];
    const read = async () => {
      for await (const item of stream) if (items.push(item) === limit) break;
    };
    return { items, error: await settle(read()) };
  },

  async tryScript(url: string, openTimeoutMs = 20_000) {
    const { api, subscribe } = shared(url, fromScript(url), { initial: 0, openTimeoutMs });
    const code = new Promise((resolve) => subscribe(({ error }) => error && resolve(error.code)));
    return { call: await settle(api.echo(1)), snapshotCode: await code };
  },

  /** Spins, because Firefox keeps serving a page's workers during a synchronous request. */
  async hang(ms: number) {
    channel.postMessage(Date.now() + ms);
    await db.api.echo(0);
    for (const end = performance.now() + ms; performance.now() < end; );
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
