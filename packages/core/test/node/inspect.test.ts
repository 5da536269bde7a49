import { afterEach, expect, it, vi } from 'vitest';
import { mountDevtools } from '../../src/devtools/index.ts';
import { service } from '../../src/features/service/index.ts';
import { ReportEvent } from '../../src/node/event.ts';
import { MemoryCluster } from './memory-cluster.ts';

afterEach(() => vi.restoreAllMocks());

async function pair(debug = false) {
  const cluster = new MemoryCluster();
  const a = cluster.add('a', { meta: 'secret' }).node;
  await cluster.pass(1000);
  const b = cluster.add('b', { debug }).node;
  await cluster.pass(2000);
  return { cluster, a, b };
}

it('inspect() reports the leader and why it changed, also after leaving', async () => {
  const { cluster, a, b } = await pair();
  service(b, 'notes', () => ({}));
  const before = b.inspect();
  void a.leave();
  await cluster.pass(3000);
  expect(before).toMatchObject({
    leader: { id: 'a', page: null },
    members: [{ id: 'a' }, { id: 'b' }],
    changes: [{ leader: 'a' }],
  });
  expect(b.inspect().changes).toMatchObject([
    { leader: 'a' },
    { leader: null, reason: 'leave' },
    { leader: 'b', epoch: 2, reason: 'elected' },
  ]);
  void b.leave();
  await cluster.pass(3000);
  expect(b.inspect()).toMatchObject({ state: 'left', leader: null });
});

it('inspect() lists services and pending calls as JSON, without application data', async () => {
  const { cluster, a, b } = await pair();
  const forever = new Promise<never>(() => undefined);
  const methods = {
    save: (_text: string) => forever,
    async *watch() {
      yield await forever;
    },
  };
  a.addEventListener('fault', () => undefined);
  service(a, 'notes', () => methods);
  service(a, 'slow', () => forever);
  service(a, 'broken', () => Promise.reject(new Error('disk full')));
  for (const name of ['notes', 'slow', 'typo'])
    void service<typeof methods>(b, name, null).save('secret');
  void service<typeof methods>(b, 'notes', null).watch()[Symbol.asyncIterator]().next();
  await cluster.pass(2000);
  const inspection = b.inspect();
  expect(inspection.services).toEqual([
    { name: 'broken', status: 'failed', error: 'disk full' },
    { name: 'notes', status: 'opened', error: null },
    { name: 'slow', status: 'opening', error: null },
    { name: 'typo', status: 'missing', error: null },
  ]);
  expect(inspection.pendingCalls.map(({ status }) => status)).toEqual([
    'sent',
    'waiting',
    'waiting',
    'streaming',
  ]);
  expect(inspection.pendingCalls[0]).toMatchObject({
    service: 'notes',
    method: 'save',
    ageMs: 2000,
  });
  expect(JSON.parse(JSON.stringify(inspection))).toStrictEqual(inspection);
  expect(JSON.stringify(inspection)).not.toContain('secret');
});

it('inspect() keeps the last 20 faults without silencing their warnings', async () => {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  const { a } = await pair();
  for (let count = 1; count <= 25; count += 1) {
    a.dispatchEvent(new ReportEvent({ type: 'fault', code: 'work-stuck', message: `${count}` }));
  }
  expect(a.inspect().faults).toHaveLength(20);
  expect(a.inspect().faults[0]?.message).toBe('6');
  expect(warn).toHaveBeenCalled();
});

it('only a node with debug: true logs, and it leaves out inputs', async () => {
  const info = vi.spyOn(console, 'info').mockReturnValue();
  const { cluster, a, b } = await pair(true);
  const open = () => ({ echo: (text: string) => text });
  service(a, 'notes', open);
  void service(b, 'notes', open).echo('secret');
  await cluster.pass(1000);
  const log = info.mock.calls.map(([, line]) => line).join('\n');
  for (const line of [
    'memberjoin a',
    'a leads epoch 1 (elected)',
    'service notes opened',
    'call 1 to notes.echo() ended',
  ]) {
    expect(log).toContain(`[doyen] test b: ${line}`);
  }
  expect(log).not.toMatch(/test a:|secret/);
});

it('mountDevtools() checks its options, and is safe during server rendering', () => {
  expect(mountDevtools()).not.toThrow();
  expect(() => mountDevtools({ nodes: [Promise.resolve() as never] })).toThrow('await join()');
});
