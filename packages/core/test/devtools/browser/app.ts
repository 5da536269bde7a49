import { mountDevtools, sharedNodes } from '@doyen/core/devtools';
import { shared } from '@doyen/core/shared';

const notes = shared('notes', () => ({ save: () => new Promise<void>(() => undefined) }), {
  keyed: true,
  idleTimeoutMs: 0,
  debug: true,
});

const app = {
  notes,
  sharedNodes,
  unmount: mountDevtools(),
  unsubscribe: notes('<b>ada</b>').subscribe(() => undefined),
};
export type App = typeof app;
Object.assign(globalThis, { app });
