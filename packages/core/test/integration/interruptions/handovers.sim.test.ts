// Interrupts each kind of planned handover after every one of its steps, among tabs and in the
// default election. One member hangs, which lets its messages grow old, and another exits meanwhile.
import { describe, expect, it } from 'vitest';
import { BATCH } from '../../../../../test-support/fault-schedules/schedule-count.ts';
import { repeatIf } from '../../../../../test-support/repeats.ts';
import { eventsOf, isLed, leaderOf } from '../../../../../test-support/simulated-cluster.ts';
import { type SimulateOptions, type Simulation, simulate } from '../../../src/testing/index.ts';

/** n1 leads, n2 is next in line, and n3 is the target of a transfer. */
const IDS = ['n1', 'n2', 'n3'];
/** Includes a write to the store. */
const ROUND_TRIP_MS = 80;
/** Nobody notices a hang this short, not even the member itself. */
const BUSY_MS = 600;
const FROZEN_MS = BUSY_MS / 3;
/** Outlasts both a failover and the timeout of a transfer. */
const HUNG_MS = 8000;
/** How long the job takes to stop. */
const LAST_STEP_MS = 20;

type Setup = Partial<SimulateOptions>;
type Act = (sim: Simulation, id: string) => unknown;

const SETUPS: Record<string, Setup> = {
  'tabs in Chromium': { engine: 'tabs' },
  'tabs in WebKit': { engine: 'tabs', browser: 'webkit' },
  devices: {},
  'devices with a store': { store: true },
};

const HANDOVERS: Record<string, Act> = {
  // An interrupted transfer may fail, as long as the job runs afterward.
  transfer: (sim, id) => sim.node(id).leadership.transfer('n3').catch(String),
  resignation: (sim, id) => sim.node(id).leadership.resign(),
  leave: (sim, id) => sim.leave(id),
};

const EXITS: Record<string, Act> = {
  closes: (sim, id) => sim.proof(id),
  // This member returns before a busy one does, and can be elected again.
  'freezes briefly': async (sim, id) => {
    sim.freeze(id);
    await sim.sleep(FROZEN_MS);
    if (sim.running.includes(id)) sim.thaw(id);
  },
};

interface Interruption {
  readonly hang: { readonly id: string; readonly ms: number } | null;
  readonly exit: { readonly id: string; readonly how: string } | null;
}

/** A job that started while another was running on a healthy member. */
interface Overlap {
  /** The age of the other job by then. */
  readonly ageMs: number;
  /** Whether the new job was aborted at the moment at which it started. */
  isWithdrawn: boolean;
}

/** In the gate, these setups play only the transfer. */
const FURTHER_SETUPS = ['tabs in WebKit', 'devices with a store'];

describe.each(Object.entries(SETUPS))('among %s', { timeout: 300_000 }, (among, setup) => {
  for (const [name, handOver] of Object.entries(HANDOVERS)) {
    const title = `J3g, Q10d: an interrupted ${name} starts no job beside a healthy one, and ends with one job`;
    const isRepeat = FURTHER_SETUPS.includes(among) && name !== 'transfer';
    it(title, repeatIf(isRepeat), () => sweep(setup, handOver));
  }
});

async function sweep(setup: Setup, handOver: Act): Promise<void> {
  const stepCount = await countSteps(setup, handOver);
  expect(stepCount).toBeGreaterThan(1);

  for (const interruption of interruptions()) {
    for (let step = 0; step <= stepCount; step += 1) {
      const replay = `${JSON.stringify(interruption)} after step ${step}`;
      const cluster = await Cluster.start({ ...setup, replay });
      handOver(cluster.sim, 'n1');
      for (let taken = 0; taken < step; taken += 1) await takeStep(cluster.sim);

      await cluster.interrupt(interruption);
      await cluster.expectOneJob((overlap) => isTolerated(overlap, setup, interruption));
    }
  }
}

function* interruptions(): Generator<Interruption> {
  const hangs = IDS.flatMap((id) => [BUSY_MS, HUNG_MS].map((ms) => ({ id, ms })));
  const exits = IDS.flatMap((id) => Object.keys(EXITS).map((how) => ({ id, how })));
  for (const hang of [null, ...hangs]) {
    for (const exit of [null, ...exits]) {
      if (hang?.id !== exit?.id) yield { hang, exit };
    }
  }
}

/**
 * If a member exits during a handover, two others can each take over before they hear of each other
 * (J3g). A busy or frozen device hears that much later. So does a busy tab that was granted the
 * lock before it was stolen, but the news of that is the next thing that it reads.
 */
function isTolerated(
  { ageMs, isWithdrawn }: Overlap,
  { engine }: Setup,
  { hang, exit }: Interruption,
): boolean {
  if (!exit) return false;

  const isDevice = engine !== 'tabs';
  if (hang?.ms === BUSY_MS && (isDevice || isWithdrawn)) return ageMs < ROUND_TRIP_MS + BUSY_MS;
  return ageMs < ROUND_TRIP_MS + (isDevice && exit.how === 'freezes briefly' ? FROZEN_MS : 0);
}

async function countSteps(setup: Setup, handOver: Act): Promise<number> {
  const { sim } = await Cluster.start(setup);
  handOver(sim, 'n1');

  let count = 0;
  while (!isLed(sim) || leaderOf(sim) === 'n1') {
    await takeStep(sim);
    count += 1;
    expect(count, 'an undisturbed handover must finish').toBeLessThan(100);
  }
  return count;
}

/** Runs up to the next moment at which a message, a lock, a write or a timer arrives. */
async function takeStep(sim: Simulation): Promise<void> {
  const { now } = sim;
  await sim.runUntil(() => sim.now > now);
}

/** Three members that all want the same job. */
class Cluster {
  readonly sim: Simulation;
  /** The members whose job has started, and has not stopped. */
  readonly #working = new Set<string>();
  /** When the job started, for those of them that have not hung since. */
  readonly #startedAt = new Map<string, number>();
  readonly #overlaps: Overlap[] = [];

  static async start(setup: Setup): Promise<Cluster> {
    const cluster = new Cluster(setup);
    for (const id of IDS) {
      cluster.#add(id);
      await cluster.sim.run(700);
    }
    expect(cluster.#workers).toEqual(['n1']);
    return cluster;
  }

  constructor(setup: Setup) {
    this.sim = simulate({ seed: BATCH + 1, nodes: 0, ...setup });
  }

  async interrupt({ hang, exit }: Interruption): Promise<void> {
    const { sim } = this;
    if (hang && sim.running.includes(hang.id)) sim.pause(hang.id);
    if (exit && sim.running.includes(exit.id)) EXITS[exit.how]?.(sim, exit.id);
    // Nobody waits for the job of a hung leader, not even once that leader has resumed.
    if (hang?.ms === HUNG_MS) this.#startedAt.delete(hang.id);

    await sim.run(hang?.ms ?? BUSY_MS);
    if (hang && sim.running.includes(hang.id)) sim.resume(hang.id);
  }

  async expectOneJob(isTolerated: (overlap: Overlap) => boolean): Promise<void> {
    const { sim } = this;
    // This is long enough for a member that has resumed to act on its queued messages.
    await sim.run(2000);
    await sim.runUntil(() => isLed(sim) && this.#workers.length === 1, { withinMs: 30_000 });

    const overlaps = this.#overlaps.filter((overlap) => !isTolerated(overlap));
    const violations = IDS.flatMap((id) => eventsOf(sim, id, 'violation'));
    expect({ overlaps, violations }, sim.where()).toEqual({ overlaps: [], violations: [] });
  }

  /** Leaves out members that have closed or hang, because nothing can stop their jobs. */
  get #workers(): string[] {
    return this.sim.awake.filter((id) => this.#working.has(id));
  }

  #add(id: string): void {
    const { sim } = this;
    void sim.add(id).leadership.lead(async ({ sleep }) => {
      const { now } = sim;
      const overlaps = [...this.#startedAt]
        .filter(([worker]) => sim.awake.includes(worker))
        .map(([, startedAt]) => ({ ageMs: now - startedAt, isWithdrawn: false }));
      this.#overlaps.push(...overlaps);

      this.#working.add(id);
      this.#startedAt.set(id, sim.now);
      try {
        await sleep(Infinity);
      } finally {
        for (const overlap of overlaps) overlap.isWithdrawn = sim.now === now;
        // A job that stopped instantly would hide a takeover that did not wait for it.
        await sim.sleep(LAST_STEP_MS, { node: id });
        this.#working.delete(id);
        this.#startedAt.delete(id);
      }
    });
  }
}
