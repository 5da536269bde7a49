import type { Member } from '../base/member.ts';
import { VERSION_CHANNEL } from './channel.ts';
import { type Engine, type EngineEvent, hasEnded } from './engine.ts';
import type { Feature } from './feature.ts';
import type { JobPlacement } from './job-placement.ts';

/**
 * Exchanges the `version` of each member's `lead()` calls (J9c).
 *
 * Versions travel as messages. A field in the members' records would be a new wire format, and a
 * deploy would split the cluster into two that each run the job.
 */
export class JobVersions implements Feature {
  readonly channel = VERSION_CHANNEL;
  readonly #engine: Engine;
  readonly #placement: JobPlacement;
  readonly #onChange: () => void;
  /** By instance. An evicted member stays, because it may return without noticing its absence. */
  readonly #versions = new Map<string, number>();
  /** `undefined` until this node has had a version, so that most clusters send nothing. */
  #own: number | undefined;
  #cancelRepeat: (() => void) | undefined;

  /** @param onChange - Called when another member has sent its version. */
  constructor(engine: Engine, placement: JobPlacement, onChange: () => void) {
    this.#engine = engine;
    this.#placement = placement;
    this.#onChange = onChange;
  }

  /** A `lead()` call was made or has been canceled. */
  onLeadsChange(): void {
    const version = this.#placement.version;
    if (version === undefined || version === (this.#own ?? 0)) return;
    this.#own = version;
    this.#send(null);
    this.#repeatToLeader(REPEAT_MS);
  }

  onEvent(event: EngineEvent): void {
    if (event.type === 'message') this.#onMessage(event.from, event.data);
    else if (event.type === 'memberjoin' || event.type === 'memberalive') this.#send(event.member);
    else if (event.type === 'change') this.#repeatToLeader(0);
    else if (event.type === 'statechange' && hasEnded(event.state)) this.#cancelRepeat?.();
  }

  /** `undefined` if the member has no job. */
  versionOf(member: Member): number | undefined {
    if (member.link === 'self') return this.#placement.holdsJob ? (this.#own ?? 0) : undefined;
    if (!this.#placement.statusOf(member).hasJob) return undefined;
    return this.#versions.get(member.instance) ?? 0;
  }

  /** Messages can be lost, and the leader is the one that has to know. */
  #repeatToLeader(delayMs: number): void {
    this.#cancelRepeat?.();
    const { leader, platform } = this.#engine;
    if (this.#own === undefined || !leader || leader.link === 'self') return;

    this.#cancelRepeat = platform.timer(() => {
      this.#send(leader);
      this.#repeatToLeader(Math.min(2 * delayMs || REPEAT_MS, MAX_REPEAT_MS));
    }, delayMs);
  }

  #send(to: Member | null): void {
    if (this.#own === undefined) return;
    const data = new TextEncoder().encode(String(this.#own));
    const { id = null, instance = null } = to ?? {};
    this.#engine.send({ channel: VERSION_CHANNEL, to: id, instance, data, epoch: 0 });
  }

  #onMessage({ instance }: Member, data: unknown): void {
    const version = ArrayBuffer.isView(data) ? Number(new TextDecoder().decode(data)) : Number.NaN;
    if (!Number.isSafeInteger(version)) return;

    if (this.#versions.size >= MAX_VERSIONS) {
      const current = new Set(this.#engine.members.map((member) => member.instance));
      for (const known of this.#versions.keys()) {
        if (!current.has(known)) this.#versions.delete(known);
      }
    }
    this.#versions.set(instance, version);
    this.#onChange();
  }
}

const REPEAT_MS = 1000;
const MAX_REPEAT_MS = 600_000;
const MAX_VERSIONS = 2048;
