import { Dice } from '../../../../../test-support/fuzz/dice.ts';
import { highestId } from '../../../src/engines/mesh/machine/election/strategy.ts';
import { quorum } from '../../../src/engines/mesh/quorum.ts';
import { type Simulation, simulate } from '../../../src/testing/index.ts';
import { POLL_MS, reachFence, Worker, type Workplace } from './worker.ts';

export const MODES = ['tabs', 'devices', 'quorum'] as const;
export type Mode = (typeof MODES)[number];

type Fault = (schedule: Schedule) => void;

/** Each seed uses one profile, so that no kind of fault hides behind the restarts of another. */
const PROFILES: readonly {
  readonly name: string;
  readonly faults: readonly Fault[];
  /** Every exit is planned, so runs must never overlap. */
  readonly isPlanned: boolean;
}[] = [
  { name: 'work', faults: [breakOne, breakAll], isPlanned: true },
  { name: 'calls', faults: [cancel, remount, callAgain, switchTabs], isPlanned: true },
  { name: 'exits', faults: [redeploy, withdraw, resign, remount, breakOne], isPlanned: true },
  { name: 'fence', faults: [cutFence, crash, redeploy], isPlanned: false },
  { name: 'stores', faults: [breakStores, crash, resign], isPlanned: false },
  { name: 'network', faults: [loseSignaling, partition, crash, pause], isPlanned: false },
  {
    name: 'mixed',
    faults: [
      ...[breakOne, breakAll, cancel, remount, callAgain, redeploy, withdraw, resign],
      ...[switchTabs, cutFence, breakStores, loseSignaling, partition, crash, pause],
    ],
    isPlanned: false,
  },
];
export const PROFILE_COUNT = PROFILES.length;

/**
 * Runs a job under random faults, and judges only what its user wants: a minute after the last
 * fault, exactly one member that wants the job runs it, and planned exits never overlap.
 *
 * @param options - Each member that starts gets one of `versionCount` versions.
 * @returns What went wrong, and the simulation.
 */
export async function runSchedule(mode: Mode, seed: number, { versionCount = 1 } = {}) {
  const schedule = new Schedule(mode, seed, versionCount);
  await schedule.run();
  return { problems: [...schedule.problems], sim: schedule.sim };
}

class Schedule implements Workplace {
  readonly mode: Mode;
  readonly dice: Dice;
  readonly sim: Simulation;
  readonly workers: Worker[] = [];
  readonly broken = new Set<string>();
  readonly problems = new Set<string>();
  fenceOutage: Workplace['fenceOutage'] = null;
  /** While it is down, existing links work, but a member that starts reaches nobody. */
  isSignalingDown = false;
  readonly #ids: string[];
  readonly #profile: (typeof PROFILES)[number];
  readonly #nextVersion: () => number;
  #lastFaultEndsAt = 0;

  constructor(mode: Mode, seed: number, versionCount: number) {
    // These have dice of their own, so that a seed has the same faults with and without versions.
    const versions = new Dice(seed + 1);
    this.#nextVersion = () => versions.below(versionCount);
    this.mode = mode;
    this.dice = new Dice(seed);
    this.#profile = PROFILES[seed % PROFILES.length] as (typeof PROFILES)[number];
    const count = mode === 'quorum' ? 3 : 1 + this.dice.below(4);
    const ids = Array.from({ length: count }, (_, index) => `n${index + 1}`);
    this.#ids = ids;
    this.sim = simulate({
      seed,
      nodes: [],
      engine: mode === 'tabs' ? 'tabs' : 'mesh',
      ...(mode === 'devices' && this.dice.once(2) && { store: true }),
      ...(mode === 'devices' && this.dice.once(3) && { election: highestId }),
      preferVisible: { afterMs: 1000 },
      minEpoch: async () => (await reachFence(this)).highestEpoch(),
      replay: `replay with DOYEN_REPLAY=${mode}:${seed} npx vitest run jobs/random`,
      ...(mode === 'quorum' && { election: () => quorum({ voters: ids }) }),
    });
  }

  async run(): Promise<void> {
    const { sim, dice } = this;
    const { faults, name } = this.#profile;
    if (name === 'fence' && dice.once(2)) cutFence(this);
    for (const id of this.#ids) this.start(id);
    // Until the members have met, each may lead by itself.
    await sim.run(5000);
    while (sim.now < FAULTS_MS) {
      dice.pick(faults)(this);
      await sim.run(dice.pick([100, 1000, 4000, 12_000]));
    }
    await sim.run(Math.max(0, this.#lastFaultEndsAt - sim.now) + 1);
    const present = this.workers.filter((worker) => worker.isPresent);
    if (!present.some((worker) => worker.wantsJob)) dice.pick(present).lead();
    // A member on which the job never works again must not keep it from the others.
    const wanting = present.filter((worker) => worker.wantsJob);
    if (name === 'exits' && wanting.length > 1)
      this.broken.add((wanting.find((worker) => worker.isRunning) ?? dice.pick(wanting)).node.id);
    await sim.run(RECOVERY_MS);
    const newest = Math.max(...wanting.map(({ version }) => version));
    const isAble = ({ node, version }: Worker) => version === newest && !this.broken.has(node.id);
    if (this.broken.size > 0 && !wanting.some(isAble)) {
      await this.#checkBrokenDeploy();
      return;
    }
    for (let sample = 0; sample < 10; sample += 1) {
      this.#check();
      await sim.run(1000);
    }
  }

  start(id: string): void {
    const { sim, dice } = this;
    const node = sim.add(id);
    if (this.isSignalingDown) for (const other of sim.ids) if (other !== id) sim.net.cut(id, other);
    const worker = new Worker(
      this,
      node,
      dice.pick([0, 1000, MAX_CLEANUP_MS]),
      this.#nextVersion(),
    );
    this.workers.push(worker);
    this.after(dice.pick([0, 0, 1500]), () => worker.isPresent && worker.lead());
  }

  /** Ends a fault later. The minute of recovery starts after the last of these. */
  after(ms: number, end: () => unknown): void {
    this.#lastFaultEndsAt = Math.max(this.#lastFaultEndsAt, this.sim.now + ms);
    void this.sim.sleep(ms).then(end);
  }

  /** Notes a fault that ends by itself. */
  lastsFor(ms: number): void {
    this.after(ms, () => undefined);
  }

  /** Applies a fault to a member that is running, usually the leader. */
  strike(fault: (worker: Worker) => void): void {
    const { awake } = this.sim;
    const targets = this.workers.filter(
      ({ isPresent, node }) => isPresent && awake.includes(node.id),
    );
    const leader = targets.find(({ node }) => node.leadership.isSelf);
    if (targets.length > 0) fault(leader && !this.dice.once(3) ? leader : this.dice.pick(targets));
  }

  onOverlap(started: Worker, running: Worker): void {
    // With the other members gone or not yet found, each side of the cluster elects its own leader.
    if (!this.#profile.isPlanned) return;
    this.#report(`${started.node.id} started while ${running.node.id} was running`);
  }

  get durationMs(): number {
    return this.dice.pick([1000, 5000, 15_000, 30_000]);
  }

  #check(): void {
    const { sim, workers } = this;
    const running = workers.filter((worker) => worker.isRunning);
    const [only] = running;
    if (running.length !== 1) this.#report(`${running.length} members run the job`);
    else if (!only?.wantsJob) this.#report('a member runs a job that it does not want');
    // `preferVisible` may still move the job, which does not poll while it cleans up.
    else if (only.polledAt < sim.now - 2 * POLL_MS - MAX_CLEANUP_MS)
      this.#report('the job makes no progress');
    for (const { node, rejection } of workers) {
      if (rejection) this.#report(`lead() rejected on ${node.id}: ${rejection}`);
    }
  }

  /** Older code does not stand in for newer code that throws (J9). */
  async #checkBrokenDeploy(): Promise<void> {
    const from = this.sim.now;
    await this.sim.run(2 * RECOVERY_MS);
    if (this.workers.some(({ polledAt }) => polledAt > from)) this.#report('older code has run');
  }

  #report(problem: string): void {
    this.problems.add(`${this.mode}:${this.sim.seed} (${this.#profile.name}): ${problem}`);
  }
}

// The application's faults.

function breakOne(schedule: Schedule): void {
  schedule.strike(({ node }) => {
    schedule.broken.add(node.id);
    schedule.after(schedule.durationMs, () => schedule.broken.delete(node.id));
  });
}

function breakAll(schedule: Schedule): void {
  for (const id of schedule.sim.ids) schedule.broken.add(id);
  schedule.after(schedule.durationMs, () => schedule.broken.clear());
}

function cancel(schedule: Schedule): void {
  schedule.strike((worker) => worker.cancel());
}

function callAgain(schedule: Schedule): void {
  schedule.strike((worker) => worker.lead());
}

function remount(schedule: Schedule): void {
  schedule.strike((worker) => {
    worker.cancel();
    schedule.after(schedule.dice.pick([0, 300, 5000]), () => worker.isPresent && worker.lead());
  });
}

/** Makes `preferVisible` pull leadership toward one member, whether or not it wants the job. */
function switchTabs({ sim, dice }: Schedule): void {
  const visible = dice.pick(sim.running);
  for (const id of sim.running)
    if (id === visible) sim.show(id);
    else sim.hide(id);
}

// Planned exits.

function redeploy(schedule: Schedule): void {
  schedule.strike((worker) => {
    schedule.lastsFor(MAX_LEAVE_MS);
    void worker.terminate().then(async () => {
      if (worker.isRunning) schedule.onOverlap(worker, worker);
      schedule.after(500, () => schedule.start(worker.node.id));
    });
  });
}

function withdraw(schedule: Schedule): void {
  schedule.strike(({ node }) => {
    node.leadership.setCandidacy(false);
    schedule.after(schedule.durationMs, () => node.leadership.setCandidacy(true));
  });
}

function resign(schedule: Schedule): void {
  schedule.strike(({ node }) => void node.leadership.resign());
}

// Faults of the members and of what surrounds them.

function crash(schedule: Schedule): void {
  schedule.strike((worker) => {
    worker.crash();
    schedule.after(schedule.dice.pick([100, 5000]), () => schedule.start(worker.node.id));
  });
}

function pause(schedule: Schedule): void {
  schedule.strike((worker) => {
    const { sim, dice } = schedule;
    const { id } = worker.node;
    if (dice.once(2)) sim.pause(id);
    else sim.freeze(id);
    schedule.after(schedule.durationMs, () => worker.isAlive && sim.resume(id));
  });
}

function cutFence(schedule: Schedule): void {
  schedule.fenceOutage = schedule.dice.pick(['refuses', 'hangs']);
  schedule.after(schedule.durationMs, () => {
    schedule.fenceOutage = null;
  });
}

function breakStores(schedule: Schedule): void {
  const { sim, dice, mode } = schedule;
  if (mode === 'tabs') {
    sim.browser.failCounter(dice.pick(['full', 'refused', 'slow']));
    schedule.after(schedule.durationMs, () => sim.browser.failCounter(null));
    return;
  }
  const failure = dice.pick(['read', 'write', 'lost-ack', 'hang']);
  for (const id of sim.ids.filter(() => !dice.once(3))) {
    sim.store(id).fail(failure);
    schedule.after(schedule.durationMs, () => sim.store(id).fail(null));
  }
}

function loseSignaling(schedule: Schedule): void {
  const { sim, mode } = schedule;
  if (mode === 'tabs') return;
  schedule.isSignalingDown = true;
  for (const id of sim.running) sim.hint(id, 'away');
  schedule.after(schedule.durationMs, () => {
    schedule.isSignalingDown = false;
    sim.net.heal();
    for (const id of sim.running) sim.hint(id, 'present');
  });
}

function partition(schedule: Schedule): void {
  const { sim, mode } = schedule;
  if (mode === 'tabs') return;
  schedule.strike(({ node }) => sim.net.partition([[node.id]]));
  schedule.after(schedule.durationMs, () => sim.net.heal());
}

const MAX_CLEANUP_MS = 4000;
const FAULTS_MS = 60_000;
const RECOVERY_MS = 60_000;
/** The work's `drainMs`, the store's last write, the goodbye and the restart. */
const MAX_LEAVE_MS = 20_000;
