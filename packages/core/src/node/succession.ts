import type { Member } from '../base/member.ts';
import type { Fate, PredecessorReason, TermEndReason } from '../base/reasons.ts';
import type { Engine, EngineEvent } from './engine.ts';
import type { LeaderChangeEvent } from './event.ts';
import type { Feature } from './feature.ts';

type Change = Extract<EngineEvent, { readonly type: 'change' }>;

/** The leader that this node followed last. */
interface Former {
  readonly member: Member;
  readonly epoch: number;
  /** Set once an event has said how its term ended. Until then, the engine is asked. */
  fate?: Fate;
}

/** The parts of a node that a {@link Succession} works with. */
export interface SuccessionInit {
  readonly engine: Engine;
  /** What was wrong with the job of a leader that has stepped down, if anything. */
  explainHandover(former: Member, successor: Member): PredecessorReason | undefined;
  dispatch(change: Change & Pick<LeaderChangeEvent, 'predecessor'>): void;
}

/**
 * Adds `predecessor` to the engine's `change` events (J10).
 *
 * A successor can be known before the goodbye that caused it has arrived, and a close would then
 * pass for a crash. In that case the event waits for the goodbye. The leader's work does not.
 */
export class Succession implements Feature {
  readonly #node: SuccessionInit;
  #former: Former | null = null;
  /** The event that is waiting to learn the fate of `former`. */
  #waiting: { readonly former: Former; release(): void } | undefined;

  constructor(node: SuccessionInit) {
    this.#node = node;
  }

  onEvent(event: EngineEvent): void {
    if (event.type === 'termend' && this.#former?.member.link === 'self') {
      this.#former.fate = FATE_OF_TERM[event.reason] ?? 'vacated';
    }

    // Only the engine knows whether an evicted member had crashed.
    if (event.type !== 'memberleave' || event.reason === 'evicted') return;
    for (const former of [this.#former, this.#waiting?.former]) {
      if (former?.member.instance !== event.member.instance) continue;
      former.fate = event.reason === 'leave' ? 'leave' : 'gone';
    }
  }

  /** Call `releaseChange()` first. */
  report(change: Change): void {
    const { leader, epoch, previous } = change;
    const former = this.#former;
    const isSame = leader?.instance === former?.member.instance;
    // A leader that answers again after a silence, or that outbids a rival, succeeds nobody.
    const hasContinued = isSame && (epoch === former?.epoch || previous !== null);
    if (leader) this.#former = { member: leader, epoch };

    if (leader && former && !hasContinued) this.#awaitFate(change, leader, former);
    else this.#node.dispatch({ ...change, predecessor: null });
  }

  /** Call this before any event that must not overtake a `change`, such as a leader's message. */
  releaseChange(): void {
    this.#waiting?.release();
  }

  #awaitFate(change: Change, leader: Member, former: Former): void {
    const { engine, explainHandover, dispatch } = this.#node;
    const deadline = engine.platform.now() + GOODBYE_MS;
    let cancelCheck: (() => void) | undefined;

    const readFate = (): Fate | undefined => {
      if (change.reason === 'merged' || change.reason === 'preempted') return change.reason;
      if (former.fate) return former.fate;
      // The engine knows only about other members, and not about one that leads again.
      const { link, instance } = former.member;
      if (link === 'self' || instance === leader.instance) return 'vacated';
      return engine.fateOf(former.member, former.epoch);
    };
    const release = (guess: Fate): void => {
      const fate = readFate() ?? guess;
      const isPlanned = fate === 'vacated' || fate === 'transferred';
      const reason = (isPlanned && explainHandover(former.member, leader)) || fate;

      cancelCheck?.();
      this.#waiting = undefined;
      dispatch({ ...change, predecessor: Object.freeze({ id: former.member.id, reason }) });
    };
    // A tab that is not deposed, and says no goodbye, has crashed. A device's crash is noticed too
    // slowly to get here, so its goodbye is late, unless this node alone can still hear it.
    const isTab = engine.topology.kind === 'tabs';
    const check = (): void => {
      if (readFate() || engine.platform.now() >= deadline) release(isTab ? 'gone' : 'silent');
      else cancelCheck = engine.platform.alarm(check, CHECK_MS);
    };

    this.#waiting = { former, release: () => release(isTab ? 'gone' : 'leave') };
    check();
  }
}

/** How the end of this node's own term looked to the others, unless it simply stepped down. */
const FATE_OF_TERM: Partial<Record<TermEndReason, Fate>> = {
  'higher-epoch': 'silent',
  'lease-expired': 'silent',
  'quorum-lost': 'silent',
  stalled: 'silent',
  transferred: 'transferred',
};

/** Long enough for a leader to repeat a goodbye that was lost. */
const GOODBYE_MS = 300;
const CHECK_MS = 5;
