import { expect, it, onTestFinished, vi } from 'vitest';
import { createTabsNode } from '../../../src/engines/tabs/join.ts';
import type { DoyenNode } from '../../../src/index.ts';
import { Channels } from '../../../src/node/channel.ts';
import { BrowserHarness } from '../../testing/simulator/browser-harness.ts';

/** Opens two connected tabs and records their subsequent events. */
async function openTwo() {
  const harness = new BrowserHarness();
  const events: string[] = [];
  const [one, two] = ['one', 'two'].map((id) => {
    const node = createTabsNode({ cluster: 'c', id }, harness.page(id));
    for (const type of ['memberjoin', 'memberleave', 'fault', 'statechange'] as const)
      node.addEventListener(type, () => events.push(`${id} ${type}`));
    return node;
  }) as [DoyenNode, DoyenNode];
  await harness.run(3_000);
  expect([one.members.length, two.members.length]).toEqual([2, 2]);
  events.length = 0;
  return { harness, one, two, events };
}

/** Survives structured cloning, but throws when converted to a string. */
const UNREADABLE = { toString: null, valueOf: null };

it('B1: messages that third-party code posts on the channels are ignored', async () => {
  const { harness, events } = await openTwo();
  const { held = [] } = harness.browser.manager.snapshot();
  const seats = held.flatMap(({ name = '' }) => name.split('/alive/').slice(1));
  const foreigner = harness.page('foreigner');
  for (const name of ['all', seats.sort().join('/')]) {
    const channel = foreigner.openChannel(`doyen/c/${name}`);
    const wrong = [null, 7, 'x', {}, [], ['x'], [1], [1, UNREADABLE], [UNREADABLE]];
    for (const message of wrong) channel.postMessage(message);
    for (const type of [null, 'x', 'here', 'constructor', ['here'], UNREADABLE])
      channel.postMessage({ type });
  }
  await harness.run(1_000);
  expect(events).toEqual([]);
});

it('B8: a tab of another version is not a member, and each tab reports it once', async () => {
  const { harness, one, two, events } = await openTwo();
  const lobby = harness.page('other').openChannel('doyen/c/all');
  const answers: unknown[] = [];
  lobby.onmessage = ({ data }) => answers.push(data);
  for (const seat of ['other', 'another', 'other']) lobby.postMessage([2, seat]);
  await harness.run(1_000);
  expect(events.sort()).toEqual(['one fault', 'two fault']);
  expect([one.members.length, two.members.length]).toEqual([2, 2]);
  // Both tabs answer each newcomer once, so that it learns of them too.
  expect(answers).toHaveLength(4);
});

it('B1: an internal message handler that throws does not suppress events', async () => {
  const { harness, two, events } = await openTwo();
  const deliver = vi.spyOn(Channels.prototype, 'deliver').mockImplementation(() => {
    throw new Error('broken');
  });
  onTestFinished(() => deliver.mockRestore());
  two.engine.send({ channel: 'broken', to: 'one', instance: null, data: null, epoch: 0 });
  await expect(harness.run(100)).rejects.toThrow('broken');
  void two.leave();
  await harness.run(100);
  expect(events).toEqual(['two statechange', 'one memberleave']);
});

it('B1: a leader whose channels all fail keeps leading and reports about two faults per second', async () => {
  const harness = new BrowserHarness();
  const page = harness.page('one');
  const open = page.openChannel.bind(page);
  page.openChannel = (name) =>
    Object.assign(open(name), {
      postMessage: () => {
        throw new DOMException('The channel is closed', 'InvalidStateError');
      },
    });
  const node = createTabsNode({ cluster: 'c', id: 'one' }, page);
  const codes: string[] = [];
  node.addEventListener('fault', ({ code }) => codes.push(code));
  await harness.run(10_000);
  expect(node.leadership.isSelf).toBe(true);
  expect(new Set(codes)).toEqual(new Set(['transport-failed']));
  expect(codes.length).toBeLessThanOrEqual(21);
});

it('B1: a tab whose channels failed for a while finds the other tabs afterward', async () => {
  const harness = new BrowserHarness();
  createTabsNode({ cluster: 'c', id: 'one' }, harness.page('one'));
  await harness.run(1000);
  const page = harness.page('two');
  const open = page.openChannel.bind(page);
  page.openChannel = (name) =>
    Object.assign(open(name), {
      postMessage: () => {
        throw new DOMException('The channel is closed', 'InvalidStateError');
      },
    });
  const node = createTabsNode({ cluster: 'c', id: 'two' }, page);
  const codes = new Set<string>();
  node.addEventListener('fault', ({ code }) => codes.add(code));
  await harness.run(2000);
  page.openChannel = open;
  await harness.run(5000);
  expect([...codes]).toEqual(['transport-failed']);
  expect([node.members.length, node.leadership.current?.id]).toEqual([2, 'one']);
});

it('B5: a tab whose lock requests failed for a while leads afterward', async () => {
  const harness = new BrowserHarness();
  const page = harness.page('one');
  const request = page.locks.request.bind(page.locks) as (...all: unknown[]) => Promise<unknown>;
  let isFailing = true;
  const failOrRequest = (name: string, ...rest: unknown[]) =>
    isFailing && !name.includes('alive/')
      ? Promise.reject(new DOMException('The lock manager is gone', 'InvalidStateError'))
      : request(name, ...rest);
  Object.assign(page.locks, { request: failOrRequest });
  const node = createTabsNode({ cluster: 'c', id: 'one' }, page);
  const codes = new Set<string>();
  node.addEventListener('fault', ({ code }) => codes.add(code));
  await harness.run(5000);
  expect([[...codes], node.leadership.isSelf]).toEqual([['transport-failed'], false]);
  isFailing = false;
  await harness.run(5000);
  expect(node.leadership.isSelf).toBe(true);
});

it('B5: a tab that cannot store its epoch reports that, and still leads', async () => {
  const harness = new BrowserHarness();
  const page = harness.page('one');
  page.count = () => Promise.reject(new Error('The disk is full'));
  const node = createTabsNode({ cluster: 'c', id: 'one' }, page);
  const codes = new Set<string>();
  node.addEventListener('fault', ({ code }) => codes.add(code));
  await harness.run(5000);
  expect([[...codes], node.leadership.isSelf]).toEqual([['storage-failed'], true]);
});

it('B1: a tab that cannot query its locks to answer a probe reports a fault and rejoins', async () => {
  const harness = new BrowserHarness();
  const page = harness.page('one');
  const node = createTabsNode({ cluster: 'c', id: 'one' }, page);
  const faults: string[] = [];
  node.addEventListener('fault', ({ message }) => faults.push(message));
  await harness.run(3_000);
  const { held = [] } = harness.browser.manager.snapshot();
  const [seat] = held.flatMap(({ name = '' }) => name.split('/alive/').slice(1));
  vi.spyOn(page.locks, 'query').mockRejectedValueOnce(new Error('broken'));
  harness.page('other').openChannel('doyen/c/all').postMessage([1, 'other', seat, 0]);
  await harness.run(3_000);
  expect(faults).toEqual([expect.stringContaining('broken')]);
  expect(node.leadership.current?.id).toBe('one');
});
