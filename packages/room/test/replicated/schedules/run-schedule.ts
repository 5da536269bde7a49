import { enableRedelivery } from '../redelivery.ts';
import { LATEST_VERSION } from './application.ts';
import type { Build } from './build.ts';
import { FAULTS } from './faults.ts';
import { isPrefix, pendingTimers } from './history.ts';
import { PROFILES, type ProfileName } from './profiles.ts';
import { World } from './world.ts';

/** Runs one schedule until it ends or `history.violations` has an entry. Run one at a time. */
export async function runSchedule(
  build: Build,
  name: ProfileName,
  seed: number,
  { isTraced = false, hasRedelivery = PROFILES[name].mode === 'devices' } = {},
): Promise<World> {
  const disableRedelivery = hasRedelivery ? enableRedelivery() : undefined;
  try {
    return await run(new World(build, PROFILES[name], seed, isTraced));
  } finally {
    disableRedelivery?.();
  }
}

async function run(world: World): Promise<World> {
  const { build } = world;
  const { seed } = world.sim;
  const { violations } = world.history;
  build.partialLogs.clear();
  Object.assign(build.limits, {
    records: world.hasFewRecords ? 2 : Infinity,
    retiredGroups: world.forgetsCallers ? 1 : Infinity,
    // With a single chunk, every member has the whole log, so nothing excuses a loss.
    chunkCalls: world.has('chunked') ? 8 : world.has('forking') ? Infinity : 64,
    logChunks: world.has('short-log') ? 3 : Infinity,
    wholeBytes: world.has('slow') && seed % 3 === 0 ? 200 : Infinity,
  });
  try {
    await world.eventually('stuck', 'the state was not created', () =>
      world.running.every(({ state }) => state?.isReady ?? true),
    );
    await world.run(1500);
    world.phase = 'faulty';
    if (world.has('slow')) world.sim.net.bandwidth(world.pick([400, 1000, 5000]));
    await world.profile.play(world);
    await heal(world);
    // With a tiny caller table, R8 could rightly reject the final calls.
    build.limits.records = Infinity;
    await checkOutcome(world);
    if (world.has('named')) await world.expectRest();
  } catch (error) {
    if (violations.length === 0) violations.push(`exception: ${(error as Error).stack}`);
  }
  return world;
}

async function heal(world: World): Promise<void> {
  const { sim, profile } = world;
  world.phase = 'healing';
  world.areDisksFailing = false;
  if (!sim.isOfTabs) {
    sim.net.heal();
    sim.net.loss(0);
    sim.net.reorder(0);
    sim.net.latency([5, 30]);
    if (world.has('slow')) sim.net.bandwidth(2000);
  }
  FAULTS.wake(world);
  await world.run(1500);
  if (profile.mode !== 'devices') FAULTS.revive(world);
  const version = world.has('versions') ? LATEST_VERSION : 0;
  if (world.has('forking')) {
    // Every device returns, if only with one page, and with code that can read its copies.
    FAULTS.reopen(world);
    for (const application of world.running) application.open(version);
  }
  // Progress needs every voter to open the state, and one candidate that can run it.
  if (profile.mode === 'quorum') for (const application of world.running) application.open();
  const candidate = profile.mode === 'quorum' ? findVoter(world) : world.pick(world.running);
  candidate.open(version);
  await world.run(3000);
  world.phase = 'quiet';
}

/** A voter that was down for long has been removed, although it does not know that yet (Q12). */
function findVoter(world: World) {
  const configs = world.running.flatMap(({ node }) => node.voters.config ?? []);
  const isVoter = (id: string) =>
    configs.every(({ voters }) => voters.some((voter) => voter.id === id));
  return world.on(world.sim.running.find(isVoter) ?? 'n1');
}

/**
 * Whether a page still suspects another tab of its device. A tab that was cut off may have saved
 * more calls since, and is known to have stopped only once it is evicted (R21).
 */
function awaitsSibling(world: World): boolean {
  return world.running.some(({ node, observer }) =>
    node.members.some(
      ({ id, status }) => status === 'suspect' && world.on(id).observer.device === observer.device,
    ),
  );
}

/** The members must converge without further calls, and then accept one call each. */
async function checkOutcome(world: World): Promise<void> {
  const { history } = world;
  const members = world.running.filter(({ state, isServer }) => state && !isServer);
  const log = () => members[0]?.observer.log ?? [];
  const hasConverged = () =>
    members.every(
      ({ state, observer }) =>
        state?.isReady &&
        state.pending === 0 &&
        observer.pending.size === 0 &&
        observer.log.length === log().length &&
        isPrefix(observer.log, log()),
    );
  await world.eventually('no-leader', 'the election did not recover', () =>
    world.running.every(({ node }) => node.leadership.current?.id === (world.leader ?? '')),
  );
  if (world.has('forking')) {
    await world.eventually('stuck', 'a closed tab was not evicted', () => !awaitsSibling(world));
  }
  await world.eventually('stuck', 'the members did not converge', hasConverged);
  for (const member of members) {
    const detail = `the last call of ${member.observer.name} failed`;
    void member.call('add').then((hasSucceeded) => history.check(hasSucceeded, 'stuck', detail));
  }
  await world.eventually('stuck', 'the last calls did not reach everyone', hasConverged);
  // Saving them can reveal the copy of a closed tab, which starts another merge.
  if (world.has('forking')) await world.run(5000);
  await world.eventually(
    'timer-lost',
    'a timer never ran',
    () => hasConverged() && pendingTimers(log()).length === 0,
  );
  history.check(isPrefix(history.agreed, log()), 'lost', 'the final log lacks a committed entry');
  const open = members.map(({ observer }) => observer);
  for (const observer of history.observers) {
    history.checkLog(observer.log);
    observer.checkOutcomes(log(), open.includes(observer));
  }
  // Where members never return, the others can be left waiting for them.
  const isComplete = world.profile.mode !== 'devices' || world.has('forking');
  const users = [...new Set(members.map(({ state }) => state?.user))].sort().join();
  await world.eventually('unsettled', 'status, preview or online is wrong at rest', () =>
    members.every(
      ({ state }) =>
        (state?.status === 'connected' || (state?.status === 'provisional' && !isComplete)) &&
        state.preview === state.value &&
        state.online.join() === users,
    ),
  );
}
