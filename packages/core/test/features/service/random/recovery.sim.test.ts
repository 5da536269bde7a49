import { describe, expect, it } from 'vitest';
import { repeatIf } from '../../../../../../test-support/repeats.ts';
import { leaderOf } from '../../../../../../test-support/simulated-cluster.ts';
import { quorum } from '../../../../src/engines/mesh/quorum.ts';
import { service } from '../../../../src/features/service/index.ts';
import { type SharedContext, shared } from '../../../../src/features/shared/index.ts';
import { type SimulateOptions, type Simulation, simulate } from '../../../../src/testing/index.ts';
import { TIMEOUT_MS } from '../../../integration/failures.ts';
import { fakeTabsAndTime } from '../../shared/fake-time.ts';
import { Cause, endingOn, expectRecovery, OUTAGES, type Outage, RECOVERY_MS } from './outage.ts';
import { ENGINES, type Engine } from './plan.ts';

const IDS = ['n1', 'n2', 'n3'];
const never = () => new Promise<never>(() => undefined);
const refuse = () => Promise.reject(new Error('ECONNREFUSED'));

function start(
  engine: Engine,
  seed = 1,
  options: Pick<SimulateOptions, 'preferVisible'> = {},
): Simulation {
  return simulate({
    ...options,
    seed,
    nodes: IDS,
    engine: engine === 'tabs' ? 'tabs' : 'mesh',
    ...(engine === 'quorum' && { election: () => quorum({ voters: IDS }) }),
  });
}

/** Returns a function that makes a call, and says whether an earlier one has succeeded. */
function probe(call: () => Promise<unknown>): () => boolean {
  let hasSucceeded = false;
  return () => {
    void Promise.allSettled([call()]).then(([{ status }]) => {
      hasSucceeded ||= status === 'fulfilled';
    });
    return hasSucceeded;
  };
}

const FACTORIES: [string, (sim: Simulation) => Promise<never>, Outage[]][] = [
  ['throws', refuse, OUTAGES],
  ['throws after 5 s', (sim) => sim.sleep(5000).then(refuse), OUTAGES],
  ['hangs', never, endingOn(2)],
];

describe.each(ENGINES)('a service after an outage (%s)', { timeout: TIMEOUT_MS }, (engine) => {
  for (const [row, [how, misbehave, outages]] of FACTORIES.entries()) {
    // In the gate, every factory meets tabs, and one of the two elections among devices.
    const isRepeat = engine === (row % 2 === 0 ? 'quorum' : 'mesh');
    it(`A6, L6: answers within a minute if its factory ${how}`, repeatIf(isRepeat), async () => {
      for (const [index, outage] of outages.entries()) {
        const sim = start(engine, index + 1);
        const cause = new Cause();
        const [db] = IDS.map((id) => {
          cause.broken.add(id);
          const open = () => (cause.strikes(id, sim.now) ? misbehave(sim) : { ping: () => 'pong' });
          return service(sim.node(id), 'db', open);
        });
        const cluster = {
          ids: IDS,
          now: () => sim.now,
          run: (ms: number) => sim.run(ms),
          leader: () => IDS.find((id) => sim.node(id).leadership.isSelf),
          isServed: probe(async () => db?.ping()),
        };
        await expectRecovery(cluster, cause, outage);
      }
    });
  }

  it.each(['service', 'job'])(
    'A2a: is not held back by a %s that had the same outage',
    async (other) => {
      const sim = start(engine);
      let isDown = true;
      let healthy: string | undefined;
      const [db] = IDS.map((id) => {
        const connect = async () => void (isDown && (await refuse()));
        if (other === 'job') void sim.node(id).leadership.lead(connect);
        else service(sim.node(id), 'cache', () => connect().then(() => ({})));
        return service(sim.node(id), 'db', () => (id === healthy ? { ping: () => 1 } : refuse()));
      });
      await sim.run(600_000);
      await sim.runUntil(() => IDS.some((id) => sim.node(id).leadership.isSelf));
      isDown = false;
      healthy = IDS.find((id) => id !== leaderOf(sim));
      const isServed = probe(async () => db?.ping());
      for (const end = sim.now + RECOVERY_MS; !isServed() && sim.now < end;) await sim.run(250);
      expect(isServed()).toBe(true);
    },
  );

  it('A6: preferVisible does not cut short the turn of a hidden member', async () => {
    const sim = start(engine, 1, { preferVisible: { afterMs: 1000 } });
    let isDown = true;
    const [db] = IDS.map((id) => {
      const open = () => sim.sleep(8000).then(() => ({ ping: () => 1 }));
      return service(sim.node(id), 'db', () => (isDown || id === 'n1' ? refuse() : open()));
    });
    await sim.run(120_000);
    await sim.runUntil(() => sim.node('n1').leadership.isSelf, { withinMs: RECOVERY_MS });
    for (const id of IDS.slice(1)) sim.hide(id);
    isDown = false;
    const isServed = probe(async () => db?.ping());
    for (const end = sim.now + RECOVERY_MS; !isServed() && sim.now < end;) await sim.run(250);
    expect(isServed()).toBe(true);
  });

  it('A2a: services that work on different members do not keep leadership moving', async () => {
    const sim = start(engine);
    for (const id of IDS) {
      service(sim.node(id), 'db', () => (id === 'n1' ? {} : refuse()));
      service(sim.node(id), 'cache', () => (id === 'n2' ? {} : refuse()));
    }
    await sim.run(120_000);
    const { epoch } = sim.node('n1').leadership;
    await sim.run(600_000);
    expect(sim.node('n1').leadership.epoch).toBe(epoch);
  });

  it('A6b: turns leave a slow service open for half of the time', async () => {
    const sim = start(engine);
    for (const id of IDS) {
      service(sim.node(id), 'broken', refuse);
      const open = () => sim.sleep(30_000).then(() => ({}));
      service(sim.node(id), 'slow', open, { openTimeoutMs: 60_000 });
    }
    let openSeconds = 0;
    for (let second = 0; second < 600; second += 1) {
      await sim.run(1000);
      const { services } = sim.node('n1').inspect();
      if (services.some(({ status }) => status === 'opened')) openSeconds += 1;
    }
    expect(openSeconds).toBeGreaterThan(270);
  });
});

describe('a shared resource after an outage', { timeout: TIMEOUT_MS }, () => {
  let lastId = 0;
  const lose = ({ fail }: SharedContext) => fail(new Error('Disconnected'));
  const FAILURES: [string, (context: SharedContext) => unknown, Outage[]][] = [
    ['throws', refuse, OUTAGES],
    ['hangs', never, endingOn(2)],
    // A turn at an outage is longer, so only one fits into the minute (H6b).
    ['calls fail()', lose, endingOn(2)],
    [
      'resolves and then calls fail()',
      (context) => void setTimeout(lose, 20, context),
      endingOn(2),
    ],
  ];

  describe.each(FAILURES)('whose factory %s', (_how, misbehave, outages) => {
    it.each(outages)('A6, H6: answers within a minute ($ms ms, $ending)', async (outage) => {
      const { tabs, pass, finish } = fakeTabsAndTime();
      const cause = new Cause();
      const leader = () => IDS.find((_id, index) => feeds[index]?.getSnapshot().isLeader);
      let disconnect = (): void => undefined;
      const feed = shared(
        `recovery-${++lastId}`,
        async (context: SharedContext) => {
          disconnect = () => lose(context);
          // The snapshots show a new leader a moment after its factory has started.
          await context.sleep(1);
          const isBroken = cause.strikes(leader() ?? '', performance.now());
          if (isBroken) await misbehave(context);
          return { ping: () => (isBroken ? refuse() : 'pong') };
        },
        { keyed: false },
      );
      const feeds: (typeof feed)[] = [];
      for (const _id of IDS) feeds.push(await finish(tabs.open().use(feed)));
      await pass(5000);
      for (const id of IDS) cause.broken.add(id);
      disconnect();
      const isServed = probe(async () => feeds[2]?.api.ping());
      const now = () => performance.now();
      await expectRecovery({ ids: IDS, now, run: pass, leader, isServed }, cause, outage);
    });
  });
});
