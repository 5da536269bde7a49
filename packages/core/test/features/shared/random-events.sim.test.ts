import { expect, it } from 'vitest';
import { seeds } from '../../../../../test-support/fault-schedules/schedule-count.ts';
import { seededRandom } from '../../../src/testing/simulator/sim-random.ts';
import { TIMEOUT_MS } from '../../integration/failures.ts';
import { simulateFeed } from './simulated-feed.ts';
import { simulateTopics } from './simulated-topics.ts';

const SEEDS = seeds(12);

it.each(SEEDS)(
  'H14, H15, H20: under random faults, events follow one another or a gap, with or without a topic (seed %i)',
  { timeout: TIMEOUT_MS },
  async (seed) => {
    const browser = seed % 2 ? 'chromium' : 'webkit';
    const versions = seededRandom(seed, 97);
    const nextVersion = () => (seed % 3 ? 0 : Math.floor(3 * versions()));
    const feed = simulateFeed({ seed, browser, nodes: 4 }, nextVersion);
    const { sim, server, seen, heard, leader, context } = feed;
    const topics = simulateTopics(feed, seededRandom(seed, 98));
    const pick = <T>(choices: readonly T[]) => choices[Math.floor(random() * choices.length)] as T;
    const random = seededRandom(seed, 99);
    const run = async (ms: number): Promise<void> => {
      for (let elapsed = 0; elapsed < ms; elapsed += 25) {
        server.sent += pick([0, 1, 1, 3]);
        topics.change();
        await sim.run(25);
      }
    };
    const check = (id: string): void => {
      const list = heard(id);
      const breaks = list.filter(
        (it, index) =>
          typeof it === 'number' && ![it - 1, 'gap', undefined].includes(list[index - 1]),
      );
      expect(breaks, `${id} in ${sim.where()}`).toEqual([]);
    };
    const repairs = new Map<string, () => void>();
    const restart = (id: string) => () => {
      check(id);
      topics.forget(id);
      sim.restart(id);
    };
    const faults: ((id: string) => unknown)[] = [
      (id) => repairs.set(id, restart(id)) && sim.crash(id),
      (id) => repairs.set(id, restart(id)) && sim.leave(id),
      (id) => repairs.set(id, () => sim.resume(id)) && sim.pause(id),
      (id) => repairs.set(id, () => sim.thaw(id)) && sim.freeze(id),
      (id) =>
        sim
          .node(id)
          .leadership.transfer(pick(sim.ids))
          .catch(() => undefined),
      () => leader() && context()?.fail(new Error('Dropped')),
    ];

    await sim.run(1000);
    for (let step = 0; step < 30; step += 1) {
      const id = pick([leader() ?? pick(sim.ids), pick(sim.ids)]);
      const repair = repairs.get(id);
      repairs.delete(id);
      (repair ?? pick(faults))(id);
      await run(pick([25, 25, 100, 2500, 4000]));
    }
    for (const repair of repairs.values()) repair();
    await sim.run(30_000);
    server.sent += 1;
    await sim.run(100);
    for (const id of seen.keys()) {
      check(id);
      expect(heard(id).at(-1)).toBe(server.sent);
    }
    await topics.check();
  },
);
