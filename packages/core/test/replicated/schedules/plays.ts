// The sequences of faults that profiles are made of.
import { FAULTS, type Fault, pickVictim } from './faults.ts';
import { isPrefix } from './history.ts';
import type { Script, World } from './world.ts';

/** Overlapping faults. Each gap between two is at most one of `gapsMs`. */
export const chaos =
  (faults: readonly Fault[], gapsMs: readonly number[]) => async (world: World) => {
    for (let count = 0; count < 12; count++) {
      if (world.chance(0.5)) await startStep(world);
      FAULTS[world.pick(faults)](world);
      await world.run(0, world.pick(gapsMs));
    }
  };

/** Members fail one at a time, down to the last, or a minority is briefly unreachable. */
export const oneAtATime = (faults: readonly Fault[]) => async (world: World) => {
  const { net } = world.sim;
  net.loss(world.pick([0, 0.03]));
  for (let count = 0; count < 4; count++) {
    const replicas = world.running.filter(({ state }) => state?.isReady).length;
    const possible: Fault[] = ['join', ...(replicas > 1 ? faults : [])];
    if (replicas > 2) possible.push('pause', 'isolate');
    await startStep(world);
    FAULTS[world.pick(possible)](world);
    await world.run(3000, 14_000);
    net.heal();
    FAULTS.wake(world);
    await world.run(5000);
  }
};

/** A minority or a newcomer is cut off, does more than the rest, and returns with a higher epoch. */
export const busyMinority =
  ({ flaps = 0, isMajorityLeaderless = false }) =>
  async (world: World) => {
    const { sim } = world;
    const isNewcomer = world.chance(0.25);
    const loner = isNewcomer ? world.addNode() : pickVictim(world);
    const minority = [loner];
    if (sim.ids.length >= 5 && world.chance(0.5))
      minority.push(world.pick(allBut(world, minority)));
    const majority = allBut(world, minority);
    expectToLose(world, minority);
    if (!isNewcomer) await world.run(0, 80);
    sim.net.partition([minority]);
    await world.run(28_000, 36_000);
    for (let count = 2 * world.between(0, 4); count > 0; count--) {
      for (const id of minority) sim.node(id).leadership.setCandidacy(count % 2 === 1);
      await world.run(600);
    }
    sim.net.loss(world.pick([0, 0.05]));
    if (isMajorityLeaderless) {
      // The minority will lead without having won a merge, so the forks themselves must decide.
      for (const id of majority) sim.node(id).leadership.setCandidacy(false);
      await world.run(1000, 8000);
    }
    for (let count = 0; count < flaps; count++) {
      sim.net.join(loner, world.pick(majority));
      await world.run(100, 2500);
      sim.net.partition([minority]);
      await world.run(1000, 12_000);
    }
    for (const id of majority) {
      sim.net.join(loner, id);
      await world.run(0, world.pick([300, 5000]));
    }
  };

/** The tiebreaker favors a side of any size, which must keep both its leader and its state. */
export async function tiebreaker(world: World): Promise<void> {
  const losers = pickSide(world);
  const weaker = world.pick([{ nodeCount: 8, createdAt: 1 }, { nodeCount: 9, createdAt: 3 }, null]);
  for (const { node } of world.running) {
    const reading = losers.includes(node.id) ? weaker : { nodeCount: 9, createdAt: 2 };
    node.leadership.setTiebreaker(() => reading);
  }
  expectToLose(world, losers);
  // The winners can be a minority, which has yet to receive what the losers have seen so far.
  await world.run(500, 1500);
  await splitAndMerge(world, losers);
}

/** Whichever side wins the election keeps its state, even if the sides are equal. */
export async function splitAndMerge(world: World, side = pickSide(world)): Promise<void> {
  const { sim, running } = world;
  sim.net.partition([side]);
  await world.run(28_000, 36_000);
  const logs = new Map(running.map(({ node, observer }) => [node.id, observer.log]));
  sim.net.loss(world.pick([0, 0.05]));
  for (let links = world.between(0, 2); links > 0; links--) {
    sim.net.join(world.pick(side), world.pick(allBut(world, side)));
    await world.run(0, world.pick([300, 3000]));
  }
  sim.net.heal();
  await world.run(10_000);
  const winning = logs.get(world.leader ?? '');
  const isKept =
    winning !== undefined && running.every(({ observer }) => isPrefix(winning, observer.log));
  world.history.check(isKept, 'wrong-side', `${world.leader} won the election`);
}

/** The halves of a room meet again before the one without the leader has forked. */
export async function briefSplit(world: World): Promise<void> {
  await startStep(world);
  world.sim.net.partition([['n1', world.pick(['n2', 'n3', 'n4'])]]);
  await world.run(3000, 5000);
}

/** A laptop has most of the members but only one vote, so the phones lose nothing with it. */
export async function loseLaptop(world: World): Promise<void> {
  const { sim } = world;
  const tabs = sim.ids.filter(
    (id) => Reflect.get(sim.node(id).engine.topology, 'device') === 'laptop',
  );
  if (world.chance(0.5)) {
    expectToLose(world, tabs);
    return splitAndMerge(world, tabs);
  }
  await startStep(world);
  sim.net.partition([tabs]);
  await world.run(0, 3000);
  for (const id of tabs) sim.crash(id);
  await world.run(10_000);
}

/** Two of three voters commit. One loses its journal, and then meets only the third. */
export async function wipedVoter(world: World): Promise<void> {
  const { sim, leader } = world;
  const [behind, wiped] = sim.ids.filter((id) => id !== leader) as [string, string];
  sim.net.partition([[behind]]);
  await world.run(1000, 6000);
  sim.net.partition([[behind, wiped]]);
  world.disks.delete(wiped);
  sim.restart(wiped, { amnesia: world.chance(0.3) });
  await world.run(5000, 20_000);
}

/** One voter piles up steps that nobody receives. The others commit fewer in a later ballot. */
export async function longTail(world: World): Promise<void> {
  const play = (leader: string | null, isLost: Script['isLost']) => {
    world.script = { leader, isLost };
    return world.run(2000);
  };
  for (let count = world.between(1, 5); count > 0; count--)
    for (const leader of [null, 'n1']) await play(leader, (_from, _to, type) => type === 'accept');
  void world.on('n2').call('add');
  await play('n2', (from, to) => from === 'n1' || to === 'n1');
  await play('n1', () => false);
}

/** A leader that nobody hears is told that it is the only voter, and then the others carry on. */
export async function shrinkingVoters(world: World): Promise<void> {
  const isLost: Script['isLost'] = (from, to) => from === 'n1' || to === 'n1';
  const scripts: Script[] = [
    { leader: 'n1', isLost: () => false },
    { leader: 'n1', isLost, voters: ['n1'] },
    { leader: 'n2', isLost },
  ];
  for (const script of scripts) {
    world.script = script;
    // No call may be in flight, or it would hold up the change of voters.
    await world.run(1000, 2500);
    void world.on(script.leader ?? 'n1').call('add');
    await world.run(0, 1000);
  }
}

/** Stops while a step is likely to be in flight. */
async function startStep(world: World): Promise<void> {
  const { awake, isOfTabs } = world.sim;
  if (awake.length > 0) void world.on(world.pick(awake)).call('add');
  await world.run(0, isOfTabs ? 12 : 80);
}

/** The losers are also the busiest, so that counting actions would pick the wrong side. */
function expectToLose(world: World, ids: readonly string[]): void {
  for (const application of ids.map((id) => world.on(id))) {
    application.observer.isStrict = false;
    application.gapMs = 800;
    void application.call('add');
  }
}

function pickSide(world: World): string[] {
  const side: string[] = [];
  for (let count = world.between(1, world.sim.ids.length - 1); count > 0; count--)
    side.push(world.pick(allBut(world, side)));
  return side;
}

const allBut = ({ sim }: World, ids: readonly string[]) =>
  sim.ids.filter((id) => !ids.includes(id));
