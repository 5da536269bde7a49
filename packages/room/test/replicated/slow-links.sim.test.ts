import type { SimulateOptions } from '@doyen/core/testing';
import { describe, expect, test } from 'vitest';
import { fixedSeeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { replicated } from '../../src/replicated/index.ts';
import { noise } from './noise.ts';
import { drive, type Mode, simulateMode } from './room.ts';
import { range } from './story.ts';
import { Wiretap } from './wiretap.ts';

describe('R33: a 2 MB state that changes 20 times a second', () => {
  test.each([
    { mode: 'devices', nodes: 1, where: { node: 'late' }, slowestMs: 200 },
    { mode: 'devices', nodes: 2, where: { node: 'late' }, slowestMs: 200 },
    { mode: 'quorum', nodes: 3, where: { node: 'late' }, slowestMs: 250 },
    // The download shares the leader's upload with everything else.
    { mode: 'devices', nodes: 2, where: {}, slowestMs: 400 },
  ] as const)('reaches a joiner at 1 Mbit/s ($mode, $nodes nodes, $where)', async (story) => {
    const { sim, open, play, trouble } = await slowRoom(story.mode, 2e6, { nodes: story.nodes });
    const player = play(`n${story.nodes}`);
    const joiner = open(sim.add('late').id);
    sim.net.bandwidth(1000, story.where);
    const shown = [joiner.progress];
    joiner.subscribe(() => joiner.progress !== shown.at(-1) && shown.push(joiner.progress));
    await drive(sim, joiner.ready(), 25_000);
    expect(sim.stats('late').bytesReceived).toBeLessThan(2.6e6);
    await sim.run(2000);
    expect(open('n1').value.count - joiner.value.count).toBeLessThan(5);
    expect(await player.stop()).toBeLessThan(story.slowestMs);
    expect(shown.slice(0, 101)).toEqual(range(101).map((percent) => percent / 100));
    expect(trouble).toEqual([]);
  });

  test.each([2, 3])('reaches a member of %i that has fallen behind', async (nodes) => {
    const { sim, open, play } = await slowRoom('devices', 10, { nodes });
    const sleeper = open(`n${nodes}`);
    sim.pause(`n${nodes}`);
    sim.net.partition([[`n${nodes}`]]);
    await sim.run(30_000);
    for (const at of range(6)) await drive(sim, open('n1').actions.put([at % 2, noise(1e6, at)]));
    const player = play('n1');
    sim.net.bandwidth(1000, { node: `n${nodes}` });
    sim.net.heal();
    sim.resume(`n${nodes}`);
    await sim.runUntil(() => sleeper.progress > 0.5 && sleeper.progress < 1);
    await sim.runUntil(() => sleeper.value.count > open('n1').value.count - 3);
    await sim.run(2000);
    expect(sleeper.progress).toBe(1);
    expect(await player.stop()).toBeLessThan(250);
  });

  test.each(['loss', 'reconnects', 'outage'])('resumes a download after %s', async (fault) => {
    const { sim, open } = await slowRoom('devices', 2e6, { nodes: 1, bandwidthKbps: 1000 });
    const joiner = open(sim.add('late').id);
    if (fault === 'loss')
      for (const kind of ['loss', 'duplicate', 'reorder'] as const) sim.net[kind](0.03);
    for (const fraction of [0.3, 0.6]) {
      await sim.runUntil(() => joiner.progress > fraction);
      if (fault === 'reconnects') sim.net.reconnect('n1', 'late');
      if (fault === 'outage') sim.net.cut('n1', 'late');
      await sim.run(6000 * Number(fault === 'outage'));
      sim.net.heal();
    }
    await drive(sim, joiner.ready());
    expect(joiner.value).toEqual(open('n1').value);
    expect(sim.stats('n1').bytesSent).toBeLessThan(fault === 'loss' ? 3e6 : 2.3e6);
  });

  test.each(['joiner', 'sleeper'])(
    'R11: does not make the last player wait for a %s when the host leaves',
    async (who) => {
      const nodes = who === 'joiner' ? 2 : 3;
      const { sim, open, play } = await slowRoom('devices', 10, { nodes });
      if (who === 'sleeper') sim.net.partition([['n3']]);
      await sim.run(35_000);
      await drive(sim, open('n1').actions.generate(2e6));
      const slow = open(who === 'joiner' ? sim.add('n3').id : 'n3');
      sim.net.bandwidth(1000, { node: 'n3' });
      sim.net.heal();
      await sim.runUntil(() => slow.progress > 0.5 && slow.progress < 1);
      const player = play('n2', 200);
      await drive(sim, sim.node('n1').leave());
      await sim.runUntil(() => slow.value.count > 0);
      expect(await player.stop()).toBeLessThan(1000);
    },
  );

  test('is downloaded once by a joiner that has become the leader', async () => {
    const { sim, open } = await slowRoom('devices', 2e6, { nodes: 3 });
    sim.add('late');
    sim.net.bandwidth(400, { node: 'late' });
    await sim.run(1000);
    const joiner = open('late');
    await drive(sim, sim.node('n1').leadership.transfer('late'));
    await sim.runUntil(() => joiner.progress > 0.5);
    await drive(sim, joiner.ready());
    expect(sim.stats('late').bytesReceived).toBeLessThan(2.4e6);
    expect(sim.node('late').leadership.isSelf).toBe(true);
  });

  test('R32: extends the default timeout of a call, but not an explicit one', async () => {
    const { sim, open } = await slowRoom('devices', 2e6, { nodes: 1, bandwidthKbps: 200 });
    const joiner = open(sim.add('late').id);
    const patient = joiner.actions.bump();
    const hasty = joiner.actions.bump(undefined, { timeoutMs: 40_000 });
    await expect(drive(sim, hasty, 40_100)).rejects.toMatchObject({ code: 'timeout' });
    expect(await drive(sim, patient)).toBe(1);
  });

  test('R32: times out a call once its transfer has stopped', async () => {
    const { sim, open } = await slowRoom('devices', 2e6, { nodes: 1, bandwidthKbps: 200 });
    const joiner = open(sim.add('late').id);
    const call = joiner.actions.bump();
    await sim.run(40_000);
    new Wiretap(sim).drop = ({ to }) => to === 'late';
    await expect(drive(sim, call, 32_000)).rejects.toMatchObject({ code: 'timeout' });
  });
});

describe('R31: a 900 kB input at 400 kbit/s', () => {
  // One copy takes 18 s. `copies` is how many have to cross the slow links one after another.
  test.each([
    { mode: 'devices', nodes: 2, caller: 'n2', slow: 'n2', copies: 1 },
    { mode: 'devices', nodes: 2, caller: 'n1', slow: 'n2', copies: 1 },
    { mode: 'devices', nodes: 3, caller: 'n2', slow: 'n1', copies: 2 },
    { mode: 'devices', nodes: 3, caller: 'n1', slow: 'n1', copies: 2 },
    { mode: 'devices', nodes: 3, caller: 'n1', slow: 'n2', copies: 0 },
    { mode: 'devices', nodes: 5, caller: 'n2', slow: 'all', copies: 4 },
    { mode: 'quorum', nodes: 3, caller: 'n1', slow: 'all', copies: 2 },
  ] as const)('from $caller of $nodes delays no one ($mode, $slow slow)', async (story) => {
    const { sim, open, play, trouble } = await slowRoom(story.mode, 10, { nodes: story.nodes });
    const leader = sim.node('n1').leadership.current?.id;
    sim.net.bandwidth(400, story.slow === 'all' ? {} : { node: story.slow });
    const player = play(
      story.caller === leader ? otherThan(leader, story.nodes) : (leader ?? ''),
      500,
    );
    const text = noise(900_000, 1);
    await drive(sim, open(story.caller).actions.put([1, text]), 1000 + story.copies * 23_000);
    await sim.runUntil(() => sim.ids.every((id) => open(id).value.slots[1] === text));
    expect(await player.stop()).toBeLessThan(story.nodes > 3 ? 2000 : 1500);
    // The leader also receives everyone's acknowledgments.
    for (const id of sim.ids)
      expect(sim.stats(id).bytesReceived).toBeLessThan(id === leader ? 1.6e6 : 1.1e6);
    expect(trouble).toEqual([]);
  });

  test('does not delay the third member, although its caller and the leader are a majority', async () => {
    const { sim, open, play } = await slowRoom('devices', 10, { bandwidthKbps: 400 });
    expect(sim.node('n1').leadership.isSelf).toBe(true);
    const player = play('n3', 500);
    await drive(sim, open('n2').actions.put([1, noise(900_000, 1)]), 47_000);
    await sim.run(2000);
    expect(await player.stop()).toBeLessThan(1500);
  });

  test('does not delay an unrelated step that also travels in parts', async () => {
    const { sim, open } = await slowRoom('devices', 10, { nodes: 2, bandwidthKbps: 400 });
    const large = open('n1').actions.put([1, noise(900_000, 1)]);
    await sim.run(2000);
    await drive(sim, open('n2').actions.put([2, noise(20_000, 2)]), 4000);
    await drive(sim, large, 23_000);
  });

  test('runs several of them, in each caller’s order', async () => {
    const { sim, open, trouble } = await slowRoom('devices', 10, { bandwidthKbps: 400 });
    const calls = sim.ids.flatMap((id, at) => [
      open(id).actions.put([at, noise(900_000, at)]),
      open(id).actions.put([at, id]),
    ]);
    await drive(sim, Promise.all(calls), 120_000);
    expect(open('n1').value.slots).toEqual(sim.ids);
    expect(trouble).toEqual([]);
  });

  test('is sent again if the coordinator has dropped it', async () => {
    const { sim, open } = await slowRoom('devices', 10, { nodes: 2 });
    const wire = new Wiretap(sim);
    wire.drop = ({ message }) => message.type === 'calls' && wire.ofType('calls').length === 1;
    const first = open('n2').actions.bump();
    await sim.run(10);
    await drive(sim, Promise.all([first, open('n2').actions.put([1, noise(900_000, 1)])]), 3000);
  });

  test('is replayed once after a partition', async () => {
    const { sim, open } = await slowRoom('devices', 10, { nodes: 3 });
    sim.net.partition([['n3']]);
    await sim.run(35_000);
    const text = noise(900_000, 1);
    await drive(sim, open('n3').actions.put([1, text]));
    await drive(sim, open('n1').actions.bump());
    sim.net.bandwidth(400, { node: 'n3' });
    sim.net.heal();
    await sim.runUntil(() => sim.ids.every((id) => open(id).value.slots[1] === text));
    expect(sim.stats('n3').bytesSent).toBeLessThan(1.1e6);
  });
});

test('R33: a step that takes 40 s to download is sent once, in one ballot', async () => {
  const { sim, open, trouble } = await slowRoom('devices', 10, { nodes: 2, bandwidthKbps: 400 });
  const wire = new Wiretap(sim);
  await drive(sim, open('n2').actions.generate(2e6), 45_000);
  expect([wire.ofType('prepare'), trouble]).toEqual([[], []]);
});

test('R33: a fast link carries 2 MB within a few round trips', async () => {
  const { sim, open } = await slowRoom('devices', 10, { nodes: 2, latencyMs: [50, 50] });
  await drive(sim, open('n1').actions.generate(2e6), 800);
});

test.each(fixedSeeds(3))(
  'R33: jitter does not slow a transfer to a crawl (seed %i)',
  async (seed) => {
    const { sim, open } = await slowRoom('devices', 10, { seed, nodes: 2, latencyMs: [5, 300] });
    await drive(sim, open('n1').actions.generate(2e6), 12_000);
  },
);

const otherThan = (leader: string | undefined, nodes: number) =>
  leader === `n${nodes}` ? 'n1' : `n${nodes}`;

async function slowRoom(mode: Mode, bytes: number, options: Partial<SimulateOptions>) {
  const sim = simulateMode(mode, options);
  const initial = { slots: [noise(bytes, 99), '', ''], count: 0 };
  type State = typeof initial;
  const actions = {
    bump: (draft: State) => ++draft.count,
    put: (draft: State, [at, text]: [number, string]) => void draft.slots.splice(at, 1, text),
    generate: (draft: State, length: number) => void draft.slots.push(noise(length, 1)),
  };
  const create = (id: string) => replicated(sim.node(id), 'doc', initial, { actions });
  const states = new Map<string, ReturnType<typeof create>>();
  /** Suspicions, failovers and faults after the room has settled. */
  const trouble: string[] = [];
  const open = (id: string) => {
    if (states.has(id)) return states.get(id) as ReturnType<typeof create>;
    for (const type of ['membersuspect', 'memberleave', 'fault', 'violation'] as const)
      sim.node(id).addEventListener(type, () => trouble.push(`${sim.now} ${id} ${type}`));
    return states.set(id, create(id)).get(id) as ReturnType<typeof create>;
  };
  await drive(sim, Promise.all(sim.ids.map((id) => open(id).ready())));
  await sim.run(3000);
  /** Calls an action regularly. `stop()` resolves with the longest time that one took. */
  const play = (id: string, intervalMs = 50) => {
    const calls: Promise<number>[] = [];
    let isPlaying = true;
    void (async () => {
      for (; isPlaying; await sim.sleep(intervalMs)) {
        const startedAt = sim.now;
        calls.push(
          open(id)
            .actions.bump()
            .then(() => sim.now - startedAt),
        );
      }
    })();
    return {
      async stop() {
        isPlaying = false;
        return Math.max(...(await drive(sim, Promise.all(calls))));
      },
    };
  };
  return { sim, open, play, trouble };
}
