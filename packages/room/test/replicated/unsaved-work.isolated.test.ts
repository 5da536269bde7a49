import { SERVER_ID } from '@doyen/core/internal';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { forgetAll } from '../../src/replicated/index.ts';
import { drive, listOn, simulateMode } from './room.ts';

let page: EventTarget;
beforeEach(() => {
  page = new EventTarget();
  vi.stubGlobal('addEventListener', page.addEventListener.bind(page));
  vi.stubGlobal('removeEventListener', page.removeEventListener.bind(page));
  vi.stubGlobal('window', page);
});
afterEach(() => void vi.unstubAllGlobals());

function prompts(): boolean {
  const event = new Event('beforeunload', { cancelable: true });
  // Node's events have no setter for this.
  Object.defineProperty(event, 'returnValue', { writable: true });
  return !page.dispatchEvent(event);
}

/** Opens pages on the given devices, and fills the disk of page `a` after one saved call. */
async function withFullDisk(devices: Record<string, string> = { a: 'laptop' }) {
  const sim = simulateMode('devices', { nodes: 0 });
  const list = (id: string) => listOn(sim, id);
  const add = (id: string, item: string) => drive(sim, list(id).actions.add(item));
  for (const [id, device] of Object.entries(devices)) {
    sim.add(id, { device });
    if (SERVER_ID in devices && id !== SERVER_ID) {
      list(id).openAsRoom({ isPublic: true, hasServer: true });
    }
    await drive(sim, list(id).ready());
  }

  await add('a', 'saved');
  await sim.run(3000);
  sim.store('a').fail('write');
  return { sim, list, add };
}

test('R29b: a page prompts while it alone has a call, until storage recovers', async () => {
  const { sim, list, add } = await withFullDisk();
  expect(prompts()).toBe(false);
  await add('a', 'unsaved');
  expect(prompts()).toBe(true);
  expect(list('a').saveError).toMatchObject({ code: 'storage-failed' });

  const errors: unknown[] = [];
  list('a').addEventListener('change', () => errors.push(list('a').saveError));
  sim.store('a').fail(null);
  await sim.run(5000);
  expect([prompts(), errors]).toEqual([false, [undefined]]);
});

test('R29b: so does a page whose storage hangs', async () => {
  const { sim, add } = await withFullDisk();
  sim.store('a').fail('hang');
  await add('a', 'unsaved');
  expect(prompts()).toBe(true);
});

test('R29b: a page that has only read its copy, or whose call was refused, does not prompt', async () => {
  const { sim, list } = await withFullDisk();
  sim.restart('a');
  await drive(sim, list('a').ready());
  await expect(drive(sim, list('a').actions.claim('saved'))).rejects.toThrow('is taken');
  await sim.run(10_000);
  expect(prompts()).toBe(false);
});

test.each([
  ['another device', 'b'],
  ['the server', SERVER_ID],
])('R29b: a page prompts only for calls that %s lacks', async (_, other) => {
  const { sim, list, add } = await withFullDisk({ [other]: 'elsewhere', a: 'laptop' });
  await add('a', 'shared');
  expect(prompts()).toBe(false);
  sim.net.partition([['a'], [other]]);
  await sim.run(40_000);
  expect(prompts()).toBe(false);

  await add('a', 'offline');
  expect(prompts()).toBe(true);
  sim.net.heal();
  await sim.run(20_000);
  expect([prompts(), list(other).value.at(-1)]).toEqual([false, 'offline']);
});

test('R29b: a page prompts for a call that waits for a hung host', async () => {
  const { sim, list } = await withFullDisk({ b: 'phone', a: 'laptop' });
  sim.pause('b');
  void list('a').actions.add('waiting');
  await sim.run(1000);
  expect(prompts()).toBe(true);
});

test('R29b: a sibling tab is no backup, and prompts for the calls of one that has closed', async () => {
  const { sim, add } = await withFullDisk({ a: 'laptop', b: 'laptop' });
  await add('a', 'unsaved');
  expect(prompts()).toBe(true);
  await drive(sim, sim.node('a').leave());
  await sim.run(3000);
  expect(prompts()).toBe(true);
});

test('R29b: a room that has left does not prompt', async () => {
  const { sim, add } = await withFullDisk();
  await add('a', 'unsaved');
  await drive(sim, sim.node('a').leave());
  expect(prompts()).toBe(false);
});

test('R29b: a logout is not held up by a prompt', async () => {
  const { add } = await withFullDisk();
  await add('a', 'unsaved');
  await forgetAll();
  expect(prompts()).toBe(false);
});
