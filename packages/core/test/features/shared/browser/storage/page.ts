import { inWorker, shared } from '../../../../../src/features/shared/index.ts';
import { block } from './block.ts';
import type factory from './worker.ts';

const name = new URLSearchParams(location.search).get('backend') ?? '';
const { api, subscribe, getSnapshot } = shared(
  'image',
  inWorker<typeof factory>(() => new Worker('/worker.js', { type: 'module', name })),
  { keyed: false, initial: '', hangTimeoutMs: 1500, idempotent: ['read'] },
);
subscribe(() => undefined);

const page = {
  api,
  block,
  stream: { items: 0, error: '' },
  succession: Promise.resolve(''),

  view() {
    const { status, error, value, isLeader } = getSnapshot();
    return { status, code: error?.code ?? null, value, isLeader };
  },

  async follow() {
    try {
      for await (const _ of api.follow()) page.stream.items += 1;
    } catch (error) {
      page.stream.error = Object(error).code;
    }
  },

  /** Writes as soon as this tab leads. */
  succeed() {
    page.succession = new Promise((lead) =>
      subscribe(({ isLeader }) => isLeader && lead(true)),
    ).then(() => api.write('confirmed', { timeoutMs: 60_000 }));
  },
};

export type StoragePage = typeof page;
Object.assign(globalThis, { page });
