// Faults at random times rarely hit the milliseconds between two steps of an election. This sweep
// interrupts each kind of quorum election after every one of its steps instead.
import { describe, expect, it } from 'vitest';
import { BATCH } from '../../../../../test-support/fault-schedules/schedule-count.ts';
import { repeatIf } from '../../../../../test-support/repeats.ts';
import {
  eventsOf,
  follows,
  leaderOf,
  nextLeader,
  voting,
} from '../../../../../test-support/simulated-cluster.ts';
import { quorum } from '../../../src/engines/mesh/quorum.ts';
import type { Simulation } from '../../../src/testing/simulator/simulate.ts';

const VOTERS = ['n1', 'n2', 'n3'];
const LATENCIES_MS = [5, 150];
/** An undisturbed election has about ten steps. Split votes repeat them. */
const MAX_STEPS = 20;
/** An election is over once nothing has happened for longer than a resignation's cooldown. */
const QUIET_MS = 12_000;

/** The ways in which the first term, which n1 leads, comes to an end. */
const CAUSES = {
  resignation: (sim: Simulation) => sim.node('n1').leadership.resign(),
  // An interrupted transfer may fail, as long as somebody leads afterward.
  transfer: (sim: Simulation) => sim.node('n1').leadership.transfer('n2').catch(String),
  restart: (sim: Simulation) => sim.restart('n1'),
  outage: async (sim: Simulation) => {
    sim.net.partition(VOTERS.map((id) => [id]));
    await sim.sleep(3000);
    sim.net.heal();
  },
};

/** A fault strikes the voter that took the last step. */
const FAULTS = {
  isolation: (sim: Simulation, id: string) => sim.net.partition([[id]]),
  departure: (sim: Simulation, id: string) => sim.leave(id),
  restart: (sim: Simulation, id: string) => sim.restart(id),
  'failing store': (sim: Simulation, id: string) => sim.store(id).fail('write'),
};

interface Election {
  readonly cause: keyof typeof CAUSES;
  /** With `a last resort`, n2 is behind, and n3 is up to date but not a candidate (Q3c). */
  readonly winner: 'anyone' | 'the same leader' | 'a last resort';
  readonly preVote: boolean;
  readonly latencyMs: number;
}

describe.each([true, false])('an interrupted election with preVote: %s', (preVote) => {
  describe.each(['anyone', 'the same leader', 'a last resort'] as const)('won by %s', (winner) => {
    for (const [index, cause] of keysOf(CAUSES).entries()) {
      for (const latencyMs of LATENCIES_MS) {
        // In the gate, each winner and cause meets one latency with `preVote`, and one without.
        const isRepeat = latencyMs !== LATENCIES_MS[(index + Number(preVote)) % 2];
        const title = 'Q3c, Q5, Q6d: has one lease at a time, and ends with a leader';
        it(`${title} (${cause}, ${latencyMs} ms)`, repeatIf(isRepeat), async () => {
          for (const fault of keysOf(FAULTS)) {
            await sweep({ cause, winner, preVote, latencyMs }, fault);
          }
        });
      }
    }
  });
});

/** The simulator itself checks after every event that no two leases overlap. */
async function sweep(election: Election, fault: keyof typeof FAULTS): Promise<void> {
  for (let stepCount = 1; stepCount <= MAX_STEPS; stepCount += 1) {
    const sim = await startElection(election, `${fault} after step ${stepCount}`);
    const victim = await takeSteps(sim, stepCount);
    if (victim === undefined) {
      expect(stepCount, 'the election must have taken place').toBeGreaterThan(3);
      return;
    }

    enlistCandidates(sim, election);
    FAULTS[fault](sim, victim);

    // A lease from before the fault must not pass for a recovery.
    await sim.run(3000);
    const rest = VOTERS.filter((id) => id !== victim);
    await sim.runUntil(() => leaderOf(sim) !== null && follows(sim, leaderOf(sim), rest), {
      withinMs: 30_000,
    });

    const violations = VOTERS.flatMap((id) => eventsOf(sim, id, 'violation'));
    expect(violations, sim.where()).toEqual([]);
  }
}

async function startElection(election: Election, interruption: string): Promise<Simulation> {
  const { cause, winner, preVote, latencyMs } = election;
  const nodes = VOTERS.map((id) => {
    const evidence = () => (winner === 'a last resort' && id === 'n2' ? 0 : 1);
    const options = { voters: VOTERS, preVote, evidence };
    return { id, candidate: id === 'n1', election: () => quorum(options) };
  });
  const sim = voting({ seed: BATCH + 1, nodes, replay: `${interruption}, at ${latencyMs} ms` });
  await nextLeader(sim);

  // A transfer needs a candidate, whereas n1 is sure to win again only while it has no rival.
  if (winner !== 'the same leader' || cause === 'transfer') enlistCandidates(sim, election);
  await sim.run(100);
  if (winner === 'the same leader') sim.node('n2').leadership.setCandidacy(false);

  sim.net.latency([latencyMs, latencyMs + 25]);
  void CAUSES[cause](sim);
  return sim;
}

function enlistCandidates(sim: Simulation, { winner }: Election): void {
  sim.node('n2').leadership.setCandidacy(true);
  sim.node('n3').leadership.setCandidacy(winner !== 'a last resort');
}

/**
 * A voter takes a step when it writes its record or sees the leader change. Returns the voter that
 * took the last one, or `undefined` if the election had fewer steps.
 */
async function takeSteps(sim: Simulation, count: number): Promise<string | undefined> {
  const stateOf = (id: string) =>
    `${sim.store(id).writeCount} ${sim.node(id).leadership.current?.id}`;

  let actor: string | undefined;
  for (let step = 0; step < count; step += 1) {
    const before = VOTERS.map(stateOf);
    const findActor = () => VOTERS.find((id, index) => stateOf(id) !== before[index]);
    const quietAt = sim.now + QUIET_MS;
    await sim.runUntil(() => findActor() !== undefined || sim.now > quietAt);
    actor = findActor();
  }
  return actor;
}

function keysOf<T extends object>(table: T): (keyof T)[] {
  return Object.keys(table) as (keyof T)[];
}
