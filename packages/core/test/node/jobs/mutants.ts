import { vi } from 'vitest';
import type { HandoverReason } from '../../../src/base/reasons.ts';
import { DurableVoter } from '../../../src/engines/mesh/machine/election/by-vote/durable-voter.ts';
import { TabsEngine } from '../../../src/engines/tabs/engine.ts';
import { JobPlacement } from '../../../src/node/job-placement.ts';
import { Lead } from '../../../src/node/lead.ts';
import { Leadership } from '../../../src/node/leadership.ts';
import { SimPlatform } from '../../../src/testing/simulator/sim-platform.ts';
import type { Mode } from './schedule.ts';

/** Removes one rule. The schedules must then report `problem`. */
interface Mutant {
  readonly when: string;
  readonly mode: Mode;
  /** Where the search starts. It also selects the profile of faults. */
  readonly seed: number;
  readonly problem: RegExp;
  apply(): void;
}

const STOPPED = /0 members run the job/;
const OVERLAP = /started while/;

export const MUTANTS: readonly Mutant[] = [
  {
    when: 'failed work does not run again',
    mode: 'tabs',
    seed: 7,
    problem: /\(work\): 0 members/,
    apply() {
      const { begin } = Lead.prototype;
      const epochs = new WeakMap<Lead, number>();
      vi.spyOn(Lead.prototype, 'begin').mockImplementation(function (this: Lead, term) {
        if (epochs.get(this) !== term.epoch) begin.call(this, term);
        epochs.set(this, term.epoch);
      });
    },
  },
  {
    when: 'a silent fence has no timeout',
    mode: 'tabs',
    seed: 13,
    problem: STOPPED,
    apply() {
      const { alarm } = SimPlatform.prototype;
      vi.spyOn(SimPlatform.prototype, 'alarm').mockImplementation(function (
        this: SimPlatform,
        fire,
        ms,
      ) {
        const isFenceDeadline = new Error().stack?.includes('#openFences');
        return isFenceDeadline ? () => undefined : alarm.call(this, fire, ms);
      });
    },
  },
  {
    when: 'work that keeps failing stays',
    mode: 'devices',
    seed: 9,
    problem: STOPPED,
    apply: () => neverPropose('work-failed'),
  },
  {
    when: 'a leader without the job stays',
    mode: 'quorum',
    seed: 8,
    problem: STOPPED,
    apply: () => neverPropose('work-missing'),
  },
  {
    when: 'a handover may take the job to a member without it',
    mode: 'tabs',
    seed: 50,
    problem: STOPPED,
    apply: () => void vi.spyOn(JobPlacement.prototype, 'veto').mockReturnValue(undefined),
  },
  {
    when: 'leave() does not wait for the work',
    mode: 'devices',
    seed: 2,
    problem: OVERLAP,
    apply() {
      const { retire } = Leadership.prototype;
      vi.spyOn(Leadership.prototype, 'drainAndRetire').mockImplementation(retire);
    },
  },
  {
    when: 'setCandidacy(false) does not wait for the work',
    mode: 'tabs',
    seed: 9,
    problem: OVERLAP,
    apply() {
      const engines = new Set<TabsEngine>();
      const { start } = TabsEngine.prototype;
      vi.spyOn(TabsEngine.prototype, 'start').mockImplementation(function (this: TabsEngine, to) {
        engines.add(this);
        start.call(this, to);
      });
      const withdraw = vi.spyOn(Leadership.prototype, 'setCandidacy');
      withdraw.mockImplementation(function (this: Leadership, isCandidate) {
        for (const engine of engines) {
          if (engine.leader === this.current && engine.leader?.link === 'self')
            engine.setCandidacy(isCandidate);
        }
      });
    },
  },
  {
    when: 'a successor does not wait for canceled work',
    mode: 'quorum',
    seed: 1,
    problem: OVERLAP,
    apply() {
      const drained = Object.getOwnPropertyDescriptor(Lead.prototype, 'drained')?.get;
      vi.spyOn(Lead.prototype, 'drained', 'get').mockImplementation(function (this: Lead) {
        return this.ending.aborted ? undefined : drained?.call(this);
      });
    },
  },
  {
    when: 'a late answer from minEpoch is not used',
    mode: 'tabs',
    seed: 20,
    problem: STOPPED,
    apply() {
      const { leadAbove } = TabsEngine.prototype;
      const spy = vi.spyOn(TabsEngine.prototype, 'leadAbove');
      spy.mockImplementation(function (this: TabsEngine, epoch) {
        if (this.platform.now() < this.createdAt + 100) leadAbove.call(this, epoch);
      });
    },
  },
  {
    when: 'a voter stays an observer after its store has failed',
    mode: 'quorum',
    seed: 11,
    problem: /\(stores\): 0 members/,
    apply() {
      const { stored } = DurableVoter.prototype;
      const spy = vi.spyOn(DurableVoter.prototype, 'stored');
      spy.mockImplementation(function (this: DurableVoter, ticket) {
        if (this.voterState) stored.call(this, ticket);
      });
    },
  },
];

function neverPropose(reason: HandoverReason): void {
  const { propose } = JobPlacement.prototype;
  vi.spyOn(JobPlacement.prototype, 'propose').mockImplementation(function (this: JobPlacement) {
    const proposal = propose.call(this);
    return proposal?.reason === reason ? undefined : proposal;
  });
}
