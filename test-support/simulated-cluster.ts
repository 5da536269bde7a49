import { oldestNode } from '../packages/core/src/engines/mesh/machine/election/strategy.ts';
import { type QuorumOptions, quorum } from '../packages/core/src/engines/mesh/quorum.ts';
import type { Term } from '../packages/core/src/node/term.ts';
import type { SimNode } from '../packages/core/src/testing/simulator/sim-node.ts';
import {
  type SimulateOptions,
  type Simulation,
  simulate,
} from '../packages/core/src/testing/simulator/simulate.ts';

/** Creates a simulated cluster, by default with three nodes and `oldestNode()`. */
export function cluster(options: Partial<SimulateOptions> = {}): Simulation {
  return simulate({ seed: 1, nodes: 3, election: () => oldestNode(), ...options });
}

/** Creates a cluster and runs it until every node follows `leader`. */
export async function settled(
  options: Partial<SimulateOptions> = {},
  leader = 'n1',
): Promise<Simulation> {
  const sim = cluster(options);
  await sim.runUntil(() => follows(sim, leader), { withinMs: 10_000 });
  // One more round of pings, so that every node knows whom the others follow.
  await sim.run(2500);
  return sim;
}

/** Whether all of `ids` follow `leader` in the same epoch. */
export function follows(
  sim: Simulation,
  leader: string | null,
  ids: readonly string[] = sim.running,
): boolean {
  const epochs = new Set(ids.map((id) => sim.node(id).leadership.epoch));
  const isAgreed = ids.every((id) => (sim.node(id).leadership.current?.id ?? null) === leader);
  return isAgreed && epochs.size === 1;
}

/** Whether everybody in `ids` has exactly `ids` in its roster, all alive. */
export function knowsAll(sim: Simulation, ids: readonly string[] = sim.running): boolean {
  return ids.every((id) => {
    const { members } = sim.node(id);
    return members.length === ids.length && members.every(({ status }) => status === 'alive');
  });
}

export interface VotingOptions extends Partial<SimulateOptions> {
  /** Options for `quorum()`. The voters default to `n1`, `n2` and `n3`. */
  readonly vote?: Partial<QuorumOptions>;
}

/** Creates a simulated cluster with a quorum election. */
export function voting({ vote, ...options }: VotingOptions = {}): Simulation {
  const voters = ['n1', 'n2', 'n3'];
  return simulate({
    seed: 1,
    nodes: vote?.voters ?? voters,
    election: () => quorum({ voters, ...vote }),
    ...options,
  });
}

/** Creates a quorum cluster and runs it until every node follows one leader. */
export async function led(options: VotingOptions = {}): Promise<Simulation> {
  const sim = voting(options);
  await sim.runUntil(() => isLed(sim), { withinMs: 20_000 });
  await sim.run(1000);
  return sim;
}

/** Whether one of `ids` claims leadership and the rest follow it in the same epoch. */
export function isLed(sim: Simulation, ids: readonly string[] = sim.running): boolean {
  const leader = leaderOf(sim, ids);
  if (leader === null) return false;
  const { epoch } = sim.node(leader).leadership;
  return ids.every((id) => {
    const { current, epoch: known } = sim.node(id).leadership;
    return current?.id === leader && known === epoch;
  });
}

/** Returns the first of `ids` that claims leadership, or `null`. */
export function leaderOf(sim: Simulation, ids: readonly string[] = sim.running): string | null {
  return ids.find((id) => sim.node(id).leadership.isSelf) ?? null;
}

/** Runs until the nodes agree on a leader, and returns its id. */
export async function nextLeader(
  sim: Simulation,
  ids?: readonly string[],
  withinMs = 15_000,
): Promise<string> {
  await sim.runUntil(() => isLed(sim, ids), { withinMs });
  return leaderOf(sim, ids) as string;
}

/** Returns the running nodes other than `ids`. */
export function others(sim: Simulation, ...ids: readonly string[]): string[] {
  return sim.running.filter((id) => !ids.includes(id));
}

/** Runs until the node leads, and returns its term. */
export async function termOf(sim: Simulation, id: string): Promise<Term> {
  let term: Term | undefined;
  const work = (given: Term) => {
    term = given;
    return sim.sleep(1e9, { signal: given.signal });
  };
  void sim
    .node(id)
    .leadership.lead(work)
    .catch(() => undefined);
  await sim.runUntil(() => term !== undefined, { withinMs: 30_000 });
  return term as Term;
}

/** Tracks a promise: `null` while pending, then `done` or the error's rule, code or name. */
export function outcomeOf(promise: Promise<unknown>): { readonly value: string | null } {
  const outcome: { value: string | null } = { value: null };
  promise.then(
    () => {
      outcome.value = 'done';
    },
    (error: { rule?: string; code?: string; name: string }) => {
      outcome.value = error.rule ?? error.code ?? error.name;
    },
  );
  return outcome;
}

/** Runs until a promise settles, and returns the result as in {@link outcomeOf}. */
export async function settle(
  sim: Simulation,
  promise: Promise<unknown>,
  withinMs = 30_000,
): Promise<string> {
  const outcome = outcomeOf(promise);
  await sim.runUntil(() => outcome.value !== null, { withinMs });
  return outcome.value as string;
}

/** A node's events of one type since `at`. */
export function eventsOf(sim: Simulation, id: string, type: string, at = 0) {
  return sim.node(id).events.filter((event) => event.type === type && event.at >= at);
}

/** Ids of the voters as a node knows them. */
export function votersOf(node: SimNode): string {
  return node.voters.config?.voters.map(({ id }) => id).join(' ') ?? 'unknown';
}

/** Advances time, and throws if two nodes ever hold a lease simultaneously. */
export async function runWatched(sim: Simulation, ms: number): Promise<void> {
  const until = sim.now + ms;
  const isOverlapping = () => leadersOf(sim).length > 1;
  await sim.runUntil(
    () => {
      if (isOverlapping())
        throw new Error(`two leases: ${leadersOf(sim).join(' ')}\n${sim.where()}`);
      return sim.now >= until;
    },
    { withinMs: ms },
  );
}

/** Returns all nodes that claim leadership, including paused ones. */
export function leadersOf(sim: Simulation): string[] {
  return sim.running.filter((id) => sim.node(id).leadership.isSelf);
}

/**
 * Records what `from` sends to `to` on a channel during `act`, restarts `to`, and then sends it all
 * again, as a sender would that has yet to learn of the restart. Returns the distinct results.
 */
export async function resendAfterRestart(
  sim: Simulation,
  { from, to, channel }: Record<'from' | 'to' | 'channel', string>,
  act: () => unknown,
): Promise<string[]> {
  const { engine } = sim.node(from);
  const send = engine.send.bind(engine);
  const sent: Parameters<typeof send>[0][] = [];
  engine.send = (message) => {
    if (message.to === to && message.channel === channel) sent.push(message);
    return send(message);
  };
  await act();
  await sim.run(1000);
  engine.send = send;

  sim.crash(to);
  const { instance } = sim.restart(to);
  await sim.runUntil(() => engine.members.some((member) => member.instance === instance));
  return [...new Set(sent.map(send))];
}
