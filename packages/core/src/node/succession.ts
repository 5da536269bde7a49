import type { Member } from '../base/member.ts';
import type { Fate, PredecessorReason, TermEndReason } from '../base/reasons.ts';
import type { Engine, EngineEvent } from './engine.ts';
import type { LeaderChangeEvent } from './event.ts';
import type { Feature } from './feature.ts';

type Change = Extract<EngineEvent, { readonly type: 'change' }>;

/** What was wrong with the job of a leader that has stepped down, if anything. */
type ExplainHandover = (former: Member, successor: Member) => PredecessorReason | undefined;

/** The leader that this node followed last. */
interface Former {
  readonly member: Member;
  readonly epoch: number;
  /** Set once an event has said how its term ended. Until then, the engine is asked. */
  fate?: Fate;
}

/**
 * Works out the `predecessor` of each `change` event (J10).
 *
 * It uses only what is known by then. Waiting for a goodbye that may be on its way would make the
 * event lag behind `current` and `isSelf`, and `sharedSocket()` would lose what is sent in between.
 */
export class Succession implements Feature {
  readonly #engine: Engine;
  readonly #explainHandover: ExplainHandover;
  #former: Former | null = null;
  /** Whether the last predecessor stepped down without naming a successor. */
  wasVacated = false;

  constructor(engine: Engine, explainHandover: ExplainHandover) {
    this.#engine = engine;
    this.#explainHandover = explainHandover;
  }

  onEvent(event: EngineEvent): void {
    const former = this.#former;
    if (event.type === 'termend' && former?.member.link === 'self') {
      former.fate = FATE_OF_TERM[event.reason] ?? 'vacated';
    } else if (event.type === 'memberleave' && event.member.instance === former?.member.instance) {
      // Only the engine knows whether an evicted member had crashed.
      if (event.reason !== 'evicted') former.fate = event.reason === 'leave' ? 'leave' : 'gone';
    }
  }

  /** Call this once for each change, in order. */
  advance(change: Change): LeaderChangeEvent['predecessor'] {
    const { leader, epoch, previous } = change;
    if (!leader) return null;
    const former = this.#former;
    this.#former = { member: leader, epoch };
    if (!former) return null;

    // A leader that answers again after a silence, or that outbids a rival, succeeds nobody.
    const isSame = leader.instance === former.member.instance;
    if (isSame && (epoch === former.epoch || previous !== null)) return null;

    const fate = this.#fateOf(former, change);
    this.wasVacated = fate === 'vacated';
    const isPlanned = fate === 'vacated' || fate === 'transferred';
    const reason = (isPlanned && this.#explainHandover(former.member, leader)) || fate;
    return Object.freeze({ id: former.member.id, reason });
  }

  #fateOf({ member, epoch, fate }: Former, { leader, reason }: Change): Fate {
    if (reason === 'merged' || reason === 'preempted') return reason;
    if (fate) return fate;
    // The engine knows only about other members, and not about one that leads again.
    if (member.link === 'self' || member.instance === leader?.instance) return 'vacated';
    return this.#engine.fateOf(member, epoch);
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
