// The sequences of faults that profiles are made of.
import { SERVER_ID } from '@doyen/core/internal';
import type { Application } from './application.ts';
import { FAULTS, type Fault, pickVictim } from './faults.ts';
import { isPrefix } from './history.ts';
import { ShortGaps } from './short-gaps.ts';
import type { Script, World } from './world.ts';

/** Overlapping faults. Each gap between two is at most one of `gapsMs`. */
export const chaos =
  (faults: readonly Fault[], gapsMs: readonly number[], length = 12) =>
  async (world: World) => {
    for (let count = 0; count < length; count++) {
      if (world.chance(0.5)) await startStep(world);
      FAULTS[world.pick(faults)](world);
      await world.run(0, world.pick(gapsMs));
    }
  };

/** Each fault hits a room that rests or is about to, and may go unnoticed for minutes. */
export const lulls = (faults: readonly Fault[]) => async (world: World) => {
  for (let count = 0; count < 5; count++) {
    world.isLull = true;
    if (world.has('named') && (count === 0 || world.chance(0.7))) await world.expectRest();
    await world.run(0, 20_000);
    FAULTS[world.pick(faults)](world);
    await world.run(0, world.pick([100, 5000, 40_000, 150_000]));
    world.isLull = false;
    await chaos(faults, [300, 8000], world.between(0, 2))(world);
    await startStep(world);
    await world.run(0, 10_000);
    for (const remedy of ['heal', 'wake', 'revive'] as const) FAULTS[remedy](world);
  }
};

/** Sockets die silently during a rest. The server can be reached, so no page may fork (M26d). */
export async function deadSockets(world: World): Promise<void> {
  const { sim, history } = world;
  sim.net.latency(
    world.pick([
      [5, 30],
      [140, 150],
    ]),
  );
  const isForked = () => world.running.some(({ state }) => state?.status === 'provisional');
  for (let count = 0; count < 4; count++) {
    world.isLull = true;
    if (world.chance(0.5)) FAULTS[world.pick(['sibling', 'resign'])](world);
    await world.expectRest();
    await world.run(0, 20_000);
    for (const id of allBut(world, [SERVER_ID]))
      if (world.chance(0.6)) sim.net.sever(id, SERVER_ID);
    await world.runUntil(isForked, world.between(0, 25_000));
    world.isLull = false;
    await world.runUntil(isForked, 30_000);
    history.check(!isForked(), 'forked', 'a page carried on alone because its socket had died');
  }
}

/**
 * Idle pages lose the server for up to ten minutes, while others may go on calling it. A page that
 * says `connected` again must have what the server had committed when it returned (D22c).
 */
export async function idleOutages(world: World): Promise<void> {
  const { sim, history } = world;
  for (let count = 0; count < 3; count++) {
    // A page that has never been ready has no copy, and can only wait for the server (D22a).
    if (world.chance(0.5)) FAULTS.sibling(world);
    await finishCalls(world, allBut(world, [SERVER_ID]));
    await world.run(0, world.pick([100, 30_000]));

    const pages = world.running.filter(({ isServer }) => !isServer);
    const { device } = world.pick(pages).observer;
    const away = pages.filter(({ observer }) => observer.device === device);
    sim.net.partition([away.map(({ node }) => node.id)]);
    for (let step = world.between(0, 3); step > 0; step--) {
      await startStep(world);
      await world.run(0, 10_000);
      if (world.chance(0.3)) FAULTS[world.pick(['deploy', 'outage'])](world);
    }
    await world.eventually('unsettled', 'a page without its server is not provisional', () =>
      away.every(({ state }) => state?.status === 'provisional'),
    );
    await world.run(0, world.pick([100, 20_000, 20_000, 600_000]));

    const committed = history.agreed;
    const hasReturned = ({ state, observer }: Application) => {
      if (state?.status !== 'connected') return false;
      history.check(isPrefix(committed, state.value.log), 'stale', `${observer.name} is connected`);
      return true;
    };
    const subscriptions = away.map((page) => page.state?.subscribe(() => hasReturned(page)));
    FAULTS.revive(world);
    sim.net.heal();
    await world.eventually('stuck', 'an idle page did not return', () => away.every(hasReturned));
    for (const unsubscribe of subscriptions) unsubscribe?.();
  }
}

/**
 * A page loses its connection and ends while its calls wait. The others carry on before its device
 * returns.
 */
export async function endsWhileWaiting(world: World): Promise<void> {
  const { sim } = world;
  for (let count = 0; count < 4; count++) {
    const page = world.pick(world.running.filter(({ isServer }) => !isServer));
    const { id } = page.node;
    await world.runUntil(() => page.state?.isReady ?? false, 20_000);
    // Sometimes the host still gets the calls, and only its answers are lost.
    if (world.chance(0.3))
      for (const from of allBut(world, [id])) sim.net.cut(from, id, { oneWay: true });
    else sim.net.partition([[id]]);
    for (const action of ['rename', 'add', 'buy', 'rename'] as const) void page.call(action);
    await world.run(500, 4000);
    if (world.chance(0.3) && sim.ids.length < 6) world.addNode(id);
    await world.run(0, 1000);
    if (world.chance(0.5)) sim.crash(id);
    else sim.leave(id);
    await world.run(1500);
    if (world.chance(0.6)) sim.net.heal();
    for (const other of world.running) if (world.chance(0.5)) void other.call('rename');
    await world.run(0, 10_000);
    sim.restart(id);
    await world.run(0, 8000);
    sim.net.heal();
    await world.run(0, 5000);
  }
}

/** Members fail one at a time, down to the last, or a minority is briefly unreachable. */
export const oneAtATime = (faults: readonly Fault[]) => async (world: World) => {
  const { net } = world.sim;
  net.loss(world.pick([0, 0.03]));
  for (let count = 0; count < 4; count++) {
    const replicas = world.running.filter(({ state }) => state?.isReady).length;
    const possible: Fault[] = ['join', ...(replicas > 1 ? faults : [])];
    if (replicas > 2) possible.push('pause', 'isolate');
    await startStep(world);
    const fault = world.pick(possible);
    FAULTS[fault](world);
    // After a longer gap, the minority would fork (R11), which the profiles of `busyMinority`
    // cover.
    await world.run(3000, fault === 'isolate' ? 3500 : 14_000);
    net.heal();
    FAULTS.wake(world);
    await world.run(5000);
  }
};

/**
 * A minority is cut off, makes more calls than the rest, and returns with a higher epoch or
 * tiebreaker.
 */
export const busyMinority =
  ({ flaps = 0, isMajorityLeaderless = false }) =>
  async (world: World) => {
    const { sim } = world;
    const loner = pickVictim(world);
    const minority = [loner];
    if (sim.ids.length >= 5 && world.chance(0.5))
      minority.push(world.pick(allBut(world, minority)));
    const majority = allBut(world, minority);
    if (world.chance(0.3))
      for (const id of sim.ids)
        sim.node(id).leadership.setTiebreaker(() => ({
          nodeCount: minority.includes(id) ? 9 : 8,
          createdAt: 1,
        }));
    await world.run(0, 80);
    await outnumber(world, minority);
    for (let count = 2 * world.between(0, 4); count > 0; count--) {
      for (const id of minority) sim.node(id).leadership.setCandidacy(count % 2 === 1);
      await world.run(600);
    }
    const lossRate = world.pick([0, 0.05]);
    sim.net.loss(lossRate);
    if (isMajorityLeaderless) {
      // The minority will lead, and its recovery has to find the stronger fork.
      for (const id of majority) sim.node(id).leadership.setCandidacy(false);
      await world.run(1000, 8000);
    }
    const gaps = new ShortGaps(world, minority, lossRate);
    for (let count = 0; count < flaps; count++) {
      sim.net.join(loner, world.pick(majority));
      await gaps.run(500, 2500);
      sim.net.partition([minority]);
      await gaps.run(1000, 3000);
    }
    for (const id of majority) {
      sim.net.join(loner, id);
      await gaps.run(0, world.pick([300, 5000]));
    }
  };

/**
 * A leader is cut off with a step in flight, which has as many calls as the majority goes on to
 * commit.
 */
export async function uncommittedStep(world: World): Promise<void> {
  const { sim, leader = 'n1' } = world;
  sim.net.partition([[leader]]);
  expectToLose(world, [leader]);
  await world.run(10_000);
  void world.on(world.pick(allBut(world, [leader]))).call('add');
  await world.run(25_000);
}

/** Every side forks, and then the sides meet in turns that are cut short by further faults. */
export async function interruptedMerges(world: World): Promise<void> {
  const { sim } = world;
  FAULTS[world.pick(['split', 'shatter'])](world);
  await world.run(28_000, 34_000);
  for (let count = 0; count < 3; count++) {
    const { merges } = world.history.counts;
    FAULTS[world.pick(['heal', 'split'])](world);
    await world.runUntil(() => world.history.counts.merges > merges, 6000, 0);
    await world.run(0, 60);
    FAULTS[world.pick(['split', 'shatter', 'restart', 'reload', 'kill', 'restartAll'])](world);
    await world.run(0, world.pick([300, 8000]));
    if (sim.running.length < 2) FAULTS.revive(world);
  }
}

/** No replay arrives until the end, so backlogs pile up across forks and reloads. */
export function lostReplays(world: World): Promise<void> {
  world.script = { leader: null, isLost: (_from, _to, type) => type === 'replay' };
  return interruptedMerges(world);
}

/** Every page closes. In the morning only some return, and perhaps they meet only newcomers. */
export async function nights(world: World): Promise<void> {
  const { sim } = world;
  for (let night = 0; night < 3; night++) {
    while (sim.awake.length > 0) {
      await (world.chance(0.5) ? startStep(world) : finishCalls(world, [world.pick(sim.awake)]));
      if (sim.awake.length > 0) FAULTS[world.pick(['leave', 'crash', 'kill'])](world);
      await world.run(300, world.pick([300, 4000]));
    }
    await world.run(3_600_000, 36_000_000);
    for (let count = world.between(1, 3); count > 0; count--) {
      if (world.chance(0.25) && sim.ids.length < 6) world.addNode();
      else sim.restart(world.pick(sim.ids));
      await world.run(0, world.pick([100, 6000]));
    }
    await world.run(2000, 6000);
  }
}

/** A tab freezes while its siblings come and go, so one device has copies of several forks. */
export async function frozenTab(world: World): Promise<void> {
  const { sim } = world;
  const frozen = pickVictim(world);
  await startStep(world);
  sim[world.pick(['freeze', 'pause'])](frozen);
  for (let count = 0; count < 2; count++) {
    const sibling = world.addNode(frozen);
    if (world.chance(0.6)) sim.net.partition([[frozen, sibling]]);
    await world.run(4000, 15_000);
    if (world.chance(0.5)) sim.resume(frozen);
    await startStep(world);
    sim[world.pick(['leave', 'crash', 'proof'])](sibling);
    await world.run(0, 3000);
  }
  if (world.chance(0.5)) return;
  // Two tabs that cannot reach each other are killed together, each with a call of its own.
  sim.resume(frozen);
  const tabs = [frozen, world.addNode(frozen)];
  FAULTS.shatter(world);
  await world.run(6000);
  await finishCalls(world, tabs);
  for (const id of tabs) sim.crash(id);
}

/**
 * A newcomer is the last holder of a fork that loses, and has to replay what it has never seen run.
 */
export async function lastHolder(world: World): Promise<void> {
  const { sim } = world;
  sim.net.partition([['n1']]);
  world.on('n1').gapMs = 1500;
  await world.run(30_000);
  const newcomer = world.addNode();
  sim.net.partition([['n1', newcomer]]);
  const { observer } = world.on(newcomer);
  await world.runUntil(() => observer.log.length > 0, 20_000, 0);
  await world.run(world.has('lossy') ? world.between(0, 100) : 5000);
  sim.crash('n1');
  await world.run(0, 5000);
  sim.net.heal();
  await world.run(15_000);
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
  const tabs = sim.ids.filter((id) => world.on(id).observer.device === 'laptop');
  if (world.chance(0.5)) return outnumber(world, tabs);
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

/**
 * A member's first call is lost and its second is not. It then hears nothing while the others keep
 * calling.
 */
export async function unluckyCaller(world: World): Promise<void> {
  const { leader = 'n1' } = world;
  const unlucky = world.pick(allBut(world, [leader]));
  const play = (callers: readonly string[], ms: number, isLost: Script['isLost']) => {
    world.script = { leader, isLost };
    for (const id of callers) void world.on(id).call('add');
    return world.run(ms / 2, ms);
  };
  await play([unlucky], 100, (from) => from === unlucky);
  await play([unlucky], 2000, () => false);
  // A small caller table forgets it while it is still repeating a call that has run (R8).
  const isDeaf: Script['isLost'] = (_from, to) => to === unlucky;
  await play([unlucky], 400, isDeaf);
  for (let count = 0; count < 5; count++) await play(allBut(world, [unlucky]), 1000, isDeaf);
}

/** A newcomer has to lead, and the members that have the state are slow to answer it. */
export async function unansweredNewcomer(world: World): Promise<void> {
  const holders = world.running.map(({ node }) => node);
  await finishCalls(world, ['n1']);
  const newcomer = world.addNode();
  world.script = { leader: newcomer, isLost: (from) => from !== newcomer };
  for (const { leadership } of holders) leadership.setCandidacy(false);
  await world.run(1000);
  void world.on(newcomer).call('add');
  await world.run(5000, 16_000);
  for (const { leadership } of holders) leadership.setCandidacy(true);
}

/**
 * A device works offline while the server confirms another's call. They meet while the server is
 * down.
 */
export async function meetingInOutage(world: World): Promise<void> {
  const { sim } = world;
  sim.net.partition([['n1']]);
  await world.run(10_000, 30_000);
  await finishCalls(world, ['n2']);
  for (let count = 0; count < 10; count++) await finishCalls(world, ['n1']);
  sim.crash(SERVER_ID);
  await world.run(0, 10_000);
  sim.net.heal();
  await world.run(20_000);
}

/** Stops while a step is likely to be in flight. */
async function startStep(world: World): Promise<void> {
  const { awake, isOfTabs } = world.sim;
  if (awake.length > 0) void world.on(world.pick(awake)).call('add');
  await world.run(0, isOfTabs ? 12 : 80);
}

/** Stops at the moment when each of these nodes has had the result of a call. */
async function finishCalls(world: World, ids: readonly string[]): Promise<void> {
  let isOver = false;
  void Promise.all(ids.map((id) => world.on(id).call('add'))).then(() => {
    isOver = true;
  });
  await world.runUntil(() => isOver, 10_000, 0);
}

/** Cuts off a minority, which then makes more calls than the others and still has less at stake. */
async function outnumber(world: World, minority: readonly string[]): Promise<void> {
  const [losers, winners] = [minority, allBut(world, minority)].map((ids) =>
    ids.map((id) => world.on(id)),
  ) as [Application[], Application[]];
  const successCount = () => winners.reduce((sum, each) => sum + each.successCount, 0);
  const devices = (side: Application[]) =>
    new Set(side.map(({ observer }) => observer.device)).size;
  expectToLose(world, minority);
  world.sim.net.partition([[...minority]]);
  const before = successCount();
  await world.run(28_000, 36_000);
  const ratio = (1 + devices(winners) / devices(losers)) / 2;
  for (let count = Math.floor(ratio * (successCount() - before)); count > 0; count--)
    void world.pick(losers).call('add');
  await world.run(1000);
}

/** Each loser makes one last call, which is likely to be in flight when it is cut off. */
function expectToLose(world: World, ids: readonly string[]): void {
  for (const application of ids.map((id) => world.on(id))) {
    application.observer.isStrict = false;
    application.isIdle = true;
    void application.call('add');
  }
}

const allBut = ({ sim }: World, ids: readonly string[]) =>
  sim.ids.filter((id) => !ids.includes(id));
