import { join, memory } from '@doyen/core';
import { PRESENCE_CHANNEL } from '@doyen/core/internal';
import { expect, it, onTestFinished, vi } from 'vitest';
import { resendAfterRestart } from '../../../../test-support/simulated-cluster.ts';
import { openPresence } from '../../src/presence/presence.ts';
import { codesOf, leaderOf, range } from '../replicated/story.ts';
import { room, type Value } from './room.ts';

it('P1: merges fields, and keeps the identity of what has not changed', async () => {
  const { sim, on } = await room(3);
  const listener = vi.fn();
  const unsubscribe = on('n1').subscribe(listener);
  const [, untouched] = on('n1').others;
  for (const _ of range(2)) {
    on('n2').update({ note: ['a'] });
    await sim.run(3000);
  }
  expect(listener).toHaveBeenCalledTimes(2);
  expect(on('n1').others[0]).toEqual({ id: 'n2', user: 'user n2', value: { x: 0, note: ['a'] } });
  expect(on('n1').others[1]).toBe(untouched);
  unsubscribe();
  sim.leave('n2');
  await sim.run(2000);
  expect([on('n1').others, on('n2').others]).toEqual([[untouched], []]);
  expect(listener).toHaveBeenCalledTimes(2);
});

it('P1: cursors keep moving during a failover', async () => {
  const { sim, ids, on, move } = await room(3);
  const leader = leaderOf(sim, 'n1');
  const [mover, watcher] = ids.filter((id) => id !== leader) as [string, string];
  sim.pause(leader);
  for (const _ of range(80)) {
    await move([mover], 100);
    const entry = on(watcher).others.find(({ id }) => id === mover);
    expect(sim.now - Number(entry?.value.x)).toBeLessThanOrEqual(20 + 60);
  }
  expect([mover, watcher]).toContain(leaderOf(sim, watcher));
});

it.each([6000, 60_000])(
  'P2: a page that pauses for %i ms leaves, returns and catches up',
  async (ms) => {
    const { sim, on, seenBy } = await room(3);
    sim.pause('n3');
    on('n1').update({ x: 1 });
    await sim.run(ms);
    expect(seenBy('n1')).toEqual(['n2:0']);
    on('n2').update({ x: 2 });
    sim.resume('n3');
    await sim.run(1000);
    expect([seenBy('n1'), seenBy('n3')]).toEqual([
      ['n2:2', 'n3:0'],
      ['n1:1', 'n2:2'],
    ]);
  },
);

it('P2: a lost final value is repaired, reaches a latecomer, and is then left alone', async () => {
  const { sim, on, wire, seenBy, move } = await room(2);
  await move(['n1'], 500);
  wire.isLost = true;
  on('n1').update({ x: 7 });
  await sim.run(200);
  wire.isLost = false;
  on(sim.add('n3').id);
  await sim.run(1000);
  expect([seenBy('n2'), seenBy('n3')]).toEqual([
    ['n1:7', 'n3:0'],
    ['n1:7', 'n2:0'],
  ]);
  await move([], 10_000);
  expect(wire.sent).toEqual([]);
});

it("P1: an older page's value lacks a field that newer code has added", async () => {
  const { sim } = await room(1);
  const newer = openPresence(sim.add('n2'), { x: 0, tool: 'pen' }, Promise.resolve('bob'));
  await sim.run(3000);
  expect(newer.others.map(({ value }) => value)).toEqual([{ x: 0 }]);
});

it('P2: a room without presence sends nothing', async () => {
  const { wire, seenBy } = await room(3, { isUsed: false });
  expect([wire.sent, seenBy('n1')]).toEqual([[], []]);
});

it('P3: eight pages get 20 updates a second, and one acknowledgment', async () => {
  const { ids, wire, move } = await room(8);
  await move(ids, 3000);
  expect(Math.round(wire.sent.filter((route) => route === 'n1>n8').length / 3)).toBe(21);
});

it('P3a: a page that does not acknowledge is sent less and less', async () => {
  const { wire, move } = await room(2);
  wire.isLost = true;
  await move(['n1'], 2000);
  await move(['n1'], 10_000);
  expect(wire.sent).toHaveLength(2);
});

it('P3b: a page slows down when replies are late', async () => {
  const { sim, ids, count, move } = await room(3);
  sim.net.latency([450, 450]);
  await move(ids, 3000, 25);
  await move(ids, 3000, 25);
  expect(Math.round(count('n1>n2') / 3)).toBeLessThan(12);
});

it.each([
  [{ note: new Date() }, { code: 'invalid-value' }],
  [{ x: Number.NaN }, { code: 'invalid-value' }],
  ['text', { name: 'TypeError' }],
  [[1], { name: 'TypeError' }],
])('P4: an invalid update throws, and keeps the last value (%#)', async (changes, error) => {
  const { on } = await room(1);
  expect(() => on('n1').update(changes as Value)).toThrow(expect.objectContaining(error));
  expect(on('n1').value).toEqual({ x: 0 });
});

it.each([8180, 100_000])(
  'P4a: skips an update with %i characters, and emits one fault until another fits',
  async (length) => {
    const { sim, on, seenBy } = await room(2);
    const [presence, note] = [on('n1'), 'x'.repeat(length)];
    for (const x of range(60)) presence.update({ x: x + 1, note });
    await sim.run(1000);
    expect([presence.value, seenBy('n2')]).toEqual([{ x: 0 }, ['n1:0']]);
    expect(codesOf(sim, 'n1', 'fault')).toEqual(['invalid-value']);

    presence.update({ x: 1, note: '' });
    presence.update({ note });
    await sim.run(1000);
    expect(seenBy('n2')).toEqual(['n1:1']);
    expect(codesOf(sim, 'n1', 'fault')).toEqual(['invalid-value', 'invalid-value']);
  },
);

it('P4a: a cursor keeps moving between oversized selections, which log one warning', async () => {
  const node = await join({ cluster: 'editor', transport: memory() });
  onTestFinished(() => node.leave());
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  const presence = openPresence<Value>(node, { x: 0 }, Promise.resolve('ada'));
  for (const x of range(60)) {
    presence.update({ x });
    presence.update({ note: range(3000 + x) });
  }
  expect(presence.value).toEqual({ x: 59 });
  expect(warn).toHaveBeenCalledOnce();
  expect(warn.mock.calls[0]?.[1]).toContain('skipped a change to "note"');
});

it('P4a: an oversized drag emits one fault, although the cursor moves between its updates', async () => {
  const { sim, on } = await room(1);
  const presence = on('n1');
  for (const expected of [['invalid-value'], ['invalid-value', 'invalid-value']]) {
    for (const x of range(60)) {
      presence.update({ x });
      presence.update({ note: range(3000 + x) });
    }
    presence.update({ note: [] });
    await sim.run(100);
    expect(codesOf(sim, 'n1', 'fault')).toEqual(expected);
  }
});

it('P4a: an oversized initial value throws', async () => {
  const { sim } = await room(1, { isUsed: false });
  const open = () => openPresence(sim.node('n1'), { note: 'x'.repeat(9000) }, Promise.resolve(''));
  expect(open).toThrow(expect.objectContaining({ code: 'too-large' }));
});

it("P4: a later release's types and fields are skipped", async () => {
  const { sim, seenBy, inject } = await room(2);
  const update = (x: number) => [sim.node('n2').instance, x, '', { x }, 'added later'];
  inject('n2', 'n1', JSON.stringify({ type: 'frame', updates: [update(8)], addedLater: 1 }));
  inject('n2', 'n1', JSON.stringify({ type: 'addedLater', updates: [update(9)] }));
  await sim.run(1000);
  expect([seenBy('n1'), codesOf(sim, 'n1', 'violation')]).toEqual([['n2:8'], []]);
});

it('P4: malformed and flooding messages are dropped', async () => {
  const { sim, on, seenBy, inject, frame } = await room(3);
  const deep = `{"x":${'['.repeat(3000)}${']'.repeat(3000)}}`;
  const values = ['{', 'null', '[]', '{"__proto__":{}}', `{"x":"${'x'.repeat(9000)}"}`, deep];
  for (const value of values) inject('n2', 'n1', frame('n2', value));
  await sim.run(2000);
  expect(new Set(codesOf(sim, 'n1', 'violation'))).toEqual(new Set(['P4']));
  expect(seenBy('n1')).toEqual(['n2:0', 'n3:0']);
  for (const at of range(1000)) inject('n2', 'n1', frame('n2', `{"x":${at + 1}}`, at + 10));
  on('n3').update({ x: 3 });
  await sim.run(100);
  expect(seenBy('n1')).toEqual(['n2:60', 'n3:3']);
});

it('M1a: a frame for a page does not reach the one that replaces it', async () => {
  const { sim, move } = await room(2);
  const route = { from: 'n1', to: 'n2', channel: PRESENCE_CHANNEL };
  expect(await resendAfterRestart(sim, route, () => move(['n1'], 100))).toEqual(['dropped']);
});
