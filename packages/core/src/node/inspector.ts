import type { Member } from '../base/member.ts';
import type { Engine, EngineEvent } from './engine.ts';
import type { FaultEvent } from './event.ts';
import type {
  InspectedChange,
  InspectedFault,
  InspectedHandover,
  InspectedMember,
  Inspection,
  ServiceInspection,
} from './inspection.ts';

/** Keeps a node's recent history for `inspect()`, and writes its debug log. */
export class Inspector {
  /** Defined only in debug mode, so that `log?.(…)` otherwise skips building its message. */
  readonly log: ((message: string) => void) | undefined;
  readonly #engine: Engine;
  readonly #changes: InspectedChange[] = [];
  readonly #handovers: InspectedHandover[] = [];
  readonly #faults: InspectedFault[] = [];

  constructor(engine: Engine, label: string, debug = false) {
    this.#engine = engine;
    // The text may come from another member, so it must not act as a format string.
    this.log = debug ? (message) => console.info('%s', `[doyen] ${label}: ${message}`) : undefined;
  }

  onEvent(event: EngineEvent): void {
    if (event.type === 'change') {
      const { leader, epoch, reason } = event;
      remember(this.#changes, { at: Date.now(), leader: leader?.id ?? null, epoch, reason });
    }
    const message = this.log && this.#describe(event);
    if (message) this.log?.(message);
  }

  onHandover(handover: Omit<InspectedHandover, 'at'>): void {
    remember(this.#handovers, { at: Date.now(), ...handover });
    const { target, reason, outcome, error } = handover;
    this.log?.(`handover to ${target} (${reason}) ${outcome}${error ? `: ${error}` : ''}`);
  }

  onFault({ code, message }: FaultEvent): void {
    remember(this.#faults, { at: Date.now(), code, message });
    this.log?.(`fault ${code}: ${message}`);
  }

  inspect(): Omit<Inspection, 'cluster' | 'id' | 'replicas' | keyof ServiceInspection> {
    const { state, epoch, leader, members, unreachable = [] } = this.#engine;

    return {
      peer: this.#engine.signalingPeer ?? null,
      state,
      epoch,
      leader: leader && this.#inspectMember(leader),
      members: members.map((member) => this.#inspectMember(member)),
      unreachable: [...unreachable],
      changes: [...this.#changes],
      handovers: [...this.#handovers],
      faults: [...this.#faults],
    };
  }

  #inspectMember({ id, status, link, visibility, candidate }: Member): InspectedMember {
    const page = this.#engine.pageOf?.(id) ?? null;
    const route = this.#engine.routeOf?.(id) ?? null;
    const rttMs = this.#engine.rtt(id) ?? null;
    return { id, page, status, link, route, rttMs, visibility, candidate };
  }

  #describe(event: EngineEvent): string | undefined {
    const reason = 'reason' in event ? ` (${event.reason})` : '';
    switch (event.type) {
      case 'change':
        if (!event.leader) return `no leader${reason}`;
        return `${this.#nameOf(event.leader)} leads epoch ${event.epoch}${reason}`;
      case 'termend':
        return `term ${event.epoch} ended${reason}`;
      case 'statechange':
        return event.error ? `failed: ${event.error.message}` : event.state;
      default:
        return 'member' in event
          ? `${event.type} ${this.#nameOf(event.member)}${reason}`
          : undefined;
    }
  }

  #nameOf({ id }: Member): string {
    const page = this.#engine.pageOf?.(id);
    return page ? `${id} at ${page}` : id;
  }
}

function remember<Entry>(history: Entry[], entry: Entry): void {
  if (history.push(Object.freeze(entry)) > MAX_HISTORY) history.shift();
}

const MAX_HISTORY = 20;
