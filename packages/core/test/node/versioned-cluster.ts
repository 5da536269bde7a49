import { expect, onTestFinished, vi } from 'vitest';
import { quorum } from '../../src/engines/mesh/quorum.ts';
import { createProxy } from '../../src/features/service/handle.ts';
import type { HostContext } from '../../src/features/shared/definition.ts';
import { environment } from '../../src/features/shared/environment.ts';
import { Participant } from '../../src/features/shared/participant.ts';
import type { SharedSnapshot } from '../../src/features/shared/types.ts';
import type { DoyenNode, Term } from '../../src/index.ts';
import { type SimulateOptions, simulate } from '../../src/testing/index.ts';
import { DEFINITION } from '../features/shared/simulated-feed.ts';

/** Every way to run versioned work: a job on each engine, and a resource on each of its two. */
export const SETUPS = [
  'a job among tabs',
  'a job among devices',
  'a job in a quorum',
  'a resource',
  'a resource without Web Locks',
] as const;
export type Setup = (typeof SETUPS)[number];

/** What is wrong with a member's code. Only a resource can have the last three. */
export type Bug = 'throws' | 'blocks' | 'refused' | 'stopped' | 'stuck opening';

export const RESOURCES = SETUPS.filter((setup) => setup.startsWith('a resource'));
export const JOBS = SETUPS.filter((setup) => setup.startsWith('a job'));

const STEP_MS = 250;
/** Longer than any tab is waited for (B7d). */
const BLOCK_MS = 35_000;

/** Members whose work takes a step every 250 ms. They are named `n1`, `n2` and so on. */
export function versionedCluster(
  setup: Setup,
  versions: number[],
  options: Partial<SimulateOptions> = {},
) {
  const listen = vi.spyOn(environment, 'listen').mockReturnValue();
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  onTestFinished(() => {
    listen.mockRestore();
    warn.mockRestore();
  });

  const ids = versions.map((_, index) => `n${index + 1}`);
  const versionOf = new Map(ids.map((id, index) => [id, versions[index]]));
  const bugs = new Map<string, Bug>();
  const snapshots = new Map<string, SharedSnapshot<unknown>>();
  /** The member of each run, in order. */
  const starts: string[] = [];
  const steps: { id: string; at: number }[] = [];
  /** A resource's only method returns the version of the code that has run it. */
  const apis = new Map<string, { version(): Promise<number> }>();
  /** The messages of each member's `work-blocked` faults. */
  const blocked = new Map<string, string[]>();

  async function work(id: string, { sleep }: Pick<Term, 'sleep'>): Promise<void> {
    while (true) {
      if (bugs.has(id) && bugs.get(id) !== 'blocks') throw new Error('A bug');
      steps.push({ id, at: sim.now });
      await sleep(STEP_MS);
      if (bugs.get(id) === 'blocks') void sim.sleep(0).then(() => pause(id, BLOCK_MS));
    }
  }

  function pause(id: string, ms: number): void {
    if (!sim.awake.includes(id)) return;
    const node = sim.node(id);
    sim.pause(id);
    void sim
      .sleep(ms)
      .then(() => sim.running.includes(id) && sim.node(id) === node && sim.resume(id));
  }

  async function open(id: string, context: HostContext): Promise<object> {
    const version = versionOf.get(id);
    starts.push(id);
    if (bugs.get(id) === 'throws') throw new Error('A bug');
    if (bugs.get(id) === 'stuck opening') await new Promise(() => undefined);
    work(id, context).catch((error) => context.fail(error, { retry: bugs.get(id) !== 'stopped' }));
    return { version: () => version };
  }

  function started(node: DoyenNode): void {
    const { id } = node;
    const version = versionOf.get(id);
    blocked.set(id, []);
    node.addEventListener('fault', ({ code, message }) => {
      if (code === 'work-blocked') blocked.get(id).push(message);
    });
    if (setup.startsWith('a job')) {
      const job = (term: Term) => starts.push(id) && work(id, term);
      node.leadership.lead(job, { version }).catch(() => undefined);
      return;
    }

    const factory = (context: HostContext) => open(id, context);
    const participant = new Participant(node, { ...DEFINITION, version, factory }, '', {
      onChange: (snapshot) => snapshots.set(id, snapshot),
      onEvent: () => undefined,
      onGap: () => undefined,
      isRejoining: false,
    });
    const call = participant.call.bind(participant);
    apis.set(id, createProxy({ name: 'resource', call, openScope: () => () => undefined }));
  }

  const sim = simulate({
    seed: 1,
    nodes: ids,
    engine: setup === 'a job among tabs' || setup === 'a resource' ? 'tabs' : 'mesh',
    ...(setup === 'a job in a quorum' && { election: () => quorum({ voters: ids }) }),
    started,
    ...options,
  });

  return {
    sim,
    bugs,
    starts,
    steps,
    apis,
    blocked,
    snapshots,
    versionOf,
    pause,
    /** The member that has taken a step in the last second. */
    worker: () => steps.findLast(({ at }) => at >= sim.now - 1000)?.id,
    /** How long the work has stood idle since then: in total, and at the longest. */
    idleSince(from: number) {
      const times = [from, ...steps.map(({ at }) => at).filter((at) => at > from), sim.now];
      const gaps = times.slice(1).map((at, index) => at - times[index]);
      const long = gaps.filter((ms) => ms > 2 * STEP_MS);
      return { totalMs: long.reduce((sum, ms) => sum + ms, 0), longestMs: Math.max(0, ...long) };
    },
  };
}

/** Starts a cluster, in which a member with the highest version does the work. */
export async function start(setup: Setup, versions = [1, 1, 2], options = {}) {
  const cluster = versionedCluster(setup, versions, options);
  const { sim, starts, versionOf } = cluster;
  await sim.run(20_000);
  const version = () => versionOf.get(cluster.worker());
  expect(version()).toBe(Math.max(...versions));

  const earlier = starts.length;
  return {
    ...cluster,
    version,
    from: sim.now,
    /** The versions whose job or factory has started since. */
    startedVersions: () => [...new Set(starts.slice(earlier).map((id) => versionOf.get(id)))],
    /** Makes the leader hang behind one dialog after another, until it has given way. */
    async keepHanging(id: string): Promise<void> {
      for (let dialog = 0; dialog < 3 && cluster.worker() === id; dialog += 1) {
        cluster.pause(id, 12_000);
        await sim.run(30_000);
      }
      expect(version()).toBeLessThan(versionOf.get(id));
    },
    /** Returns the version of the code that has answered, or the code of the error. */
    async call(id: string): Promise<unknown> {
      let outcome: unknown;
      cluster.apis
        .get(id)
        .version()
        .then(
          (version) => (outcome = version),
          ({ code }) => (outcome = code),
        );
      await sim.runUntil(() => outcome !== undefined, { withinMs: 31_000 });
      return outcome;
    },
  };
}
