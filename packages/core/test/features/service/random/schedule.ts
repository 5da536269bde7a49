import { quorum } from '../../../../src/engines/mesh/quorum.ts';
import { SimulationError, simulate } from '../../../../src/testing/index.ts';
import { Caller } from './caller.ts';
import { SERVICES, type ServiceName } from './factory.ts';
import { History, INITIAL, precedes } from './history.ts';
import { Member, type World } from './member.ts';
import { Nemesis } from './nemesis.ts';
import { hasOnlyOutages, injects, type Plan } from './plan.ts';

const FAULTS_MS = 25_000;
/** Longer than both the default call timeout and the eviction of a crashed member. */
const RECOVERY_MS = 55_000;
/** For one call after that, so everything works within a minute of the last fault (A6). */
const PROBE_MS = 5000;
/** A turn of 35 s ends early if another slow attempt would not fit into it. */
const MIN_TURN_MS = 30_000;

/**
 * Runs a random workload under random faults, lets the cluster recover and checks the result.
 *
 * @param retry - The methods that callers retry. Including `once` plants a bug for the checks to
 * find.
 */
export async function runSchedule(
  plan: Plan,
  idempotent: readonly ('once' | 'retried')[] = ['retried'],
): Promise<History> {
  const sim = simulate({
    seed: plan.seed,
    nodes: plan.ids,
    engine: plan.engine === 'tabs' ? 'tabs' : 'mesh',
    ...(plan.engine === 'quorum' && { election: () => quorum({ voters: plan.ids.slice(0, 3) }) }),
  });
  const history = new History(sim);
  const world = { plan, sim, history };
  const members: Member[] = [];
  const callers = new Set<Caller>();
  const define = async (member: Member, name: ServiceName, generation: number): Promise<void> => {
    const caller = new Caller(member, name, idempotent, generation);
    callers.add(caller);
    void caller.run();
    if (!injects(plan, 'registration')) return;
    await member.sleep(1, 30_000);
    if (!member.isActive) return;
    caller.close();
    callers.delete(caller);
    // A hot reload defines the service again immediately; a route change, some time later.
    if (member.rng.chance(0.5)) await member.sleep(1, 5000);
    if (member.isAlive) await define(member, name, generation + 1);
  };
  const start = (id: string) => {
    const member = new Member(world, id, members.length);
    members.push(member);
    const needsBoth = injects(plan, 'factories') || injects(plan, 'registration');
    for (const name of needsBoth ? SERVICES : SERVICES.slice(0, 1)) {
      member.register(() => void define(member, name, 1));
    }
  };

  try {
    for (const id of plan.ids) start(id);
    await new Nemesis(world, start).run(FAULTS_MS);
    await sim.run(RECOVERY_MS);
    const survivors = members.filter((member) => member.isAlive);
    for (const member of survivors) checkSettled(member);
    checkState(world, survivors);
    if (hasOnlyOutages(plan)) checkTurns(world);
    await checkProgress(
      world,
      [...callers].filter(({ member }) => member.isAlive),
    );
  } catch (error) {
    if (!(error instanceof SimulationError)) throw error;
    history.fail('election', error.message.split('\n', 1).join());
  }
  if (new Set(history.callIds.values()).size < history.callIds.size) {
    history.fail('call-id', 'two calls had the same id');
  }
  return history;
}

function checkSettled({
  world: { history },
  name,
  node,
  pending,
  resources,
  expectedFaults,
}: Member): void {
  for (const label of pending) history.fail('termination', `${label} never settled`);
  for (const resource of resources) history.fail('cleanup', `${name} still holds ${resource.name}`);
  for (const code of expectedFaults) {
    const wasEmitted = node.events.some((event) => event.type === 'fault' && event.code === code);
    if (!wasEmitted) history.fail('fault-event', `${name} never emitted ${code}`);
  }
}

function checkState({ plan, history }: World, members: readonly Member[]): void {
  const values = members.map(({ state }) => state?.value ?? INITIAL);
  const [value = INITIAL] = values;
  if (values.some(({ serial }) => serial !== value.serial)) {
    const views = members.map(({ name, state }) => `${name} has write ${state?.value.serial}`);
    history.fail('convergence', views.join(', '));
    return;
  }
  // A deposed leader's writes may be discarded, but not those of a term that is still running.
  const leader = members.find(({ node }) => node.leadership.isSelf);
  const last = history.writes.findLast(
    ({ holder, epoch }) => holder === leader?.name && epoch === leader.node.leadership.epoch,
  );
  if (last && precedes(value, last)) {
    history.fail('lost-write', `all have write ${value.serial}, but the last was ${last.serial}`);
  }
  if (plan.profile === 'handovers' && value.count !== history.writes.length) {
    history.fail('lost-write', `${history.writes.length} increments added up to ${value.count}`);
  }
}

/** An outage moves leadership only when a leader's turn has ended (H6b). */
function checkTurns({ sim, history }: World): void {
  for (const id of sim.running) {
    const starts = sim.node(id).events.filter(({ type, leader }) => type === 'change' && leader);
    const termsMs = starts.slice(1).map(({ at }, index) => at - Number(starts[index]?.at));
    const early = termsMs.find((ms) => ms < MIN_TURN_MS);
    if (early !== undefined) history.fail('outage', `an outage moved leadership after ${early} ms`);
  }
}

async function checkProgress({ sim, history }: World, callers: readonly Caller[]): Promise<void> {
  const outcomes = new Map<Caller, string>();
  for (const caller of callers)
    void caller.call('once').then((outcome) => outcomes.set(caller, outcome));
  await sim.run(PROBE_MS);
  for (const caller of callers) {
    const outcome = outcomes.get(caller) ?? 'no answer';
    if (outcome !== 'ok') history.fail('progress', `${caller.name} got ${outcome} after recovery`);
  }
}
