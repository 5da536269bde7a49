import { formatValue } from '../../../base/validation.ts';
import type { Context } from '../context.ts';
import { MAX_NAMES, type NamedVersion, type Version } from '../protocol/messages.ts';
import type { Payload } from '../protocol/payload.ts';

export interface Snapshot {
  readonly value: unknown;
  readonly payload: Payload;
}

/**
 * One named state. Members also keep the states that they have not declared, in case they lead
 * next.
 */
export interface Entry {
  readonly name: string;
  /** The newest value that a leader has published. */
  published: (Snapshot & { readonly version: Version }) | null;
  /** A value that this leader set while its term was unconfirmed. */
  held: Snapshot | null;
  /**
   * The value from before a lost merge. It stays readable until the winner's arrives, but is never
   * sent.
   */
  abandoned: Entry['published'];
  /** The term in which this node set the state without having seen an earlier value, or 0. */
  createdInEpoch: number;
  onChange?: () => void;
}

/** This node's replica of the cluster's states. */
export class StateTable {
  readonly entries = new Map<string, Entry>();
  readonly #context: Context;
  readonly #onPublish: (entry: Entry) => void;
  /** The writes that wait for the term to be confirmed, oldest first. */
  readonly #held = new Set<() => void>();
  /** Each entry's latest write, unless an event has followed it. A newer value may replace it. */
  readonly #replaceable = new Map<Entry, () => void>();

  constructor(context: Context, onPublish: (entry: Entry) => void) {
    this.#context = context;
    this.#onPublish = onPublish;
  }

  get hasHeldValues(): boolean {
    return this.#held.size > 0;
  }

  get versions(): NamedVersion[] {
    return [...this.entries.values()].flatMap(({ name, published }): NamedVersion[] =>
      published ? [[name, published.version]] : [],
    );
  }

  /** @throws RangeError if the name is new and there are too many states. */
  entry(name: string): Entry {
    const known = this.entries.get(name);
    if (known) return known;
    if (this.entries.size >= MAX_NAMES) {
      throw new RangeError(
        `state(): cannot create ${formatValue(name)}: a cluster has at most ${MAX_NAMES} states. Keep related values in one state, for example in a Map.`,
      );
    }
    const entry: Entry = { name, published: null, held: null, abandoned: null, createdInEpoch: 0 };
    this.entries.set(name, entry);
    return entry;
  }

  /** Sets a value as the leader. It is published as soon as the term is confirmed. */
  set(entry: Entry, snapshot: Snapshot): void {
    const earlier = this.#replaceable.get(entry);
    const write = (): void => this.#publishOwn(entry, snapshot);
    entry.held = snapshot;
    this.#replaceable.set(entry, write);
    this.#hold(write);
    if (earlier) this.#held.delete(earlier);
  }

  /**
   * Calls `sendEvent` as soon as the term is confirmed, after the earlier values and before later
   * ones.
   */
  afterValues(sendEvent: () => void): void {
    this.#replaceable.clear();
    this.#hold(sendEvent);
  }

  /** Publishes the held values and events if the term is confirmed. */
  publishHeld(): void {
    const { tenure } = this.#context;
    for (const write of this.#held) {
      // A leader that wakes from a pause may have been replaced. Members accept late values from
      // former leaders, so its write could spread although its term was already over (L14).
      if (!tenure.epoch || tenure.confirmation()) return;
      this.#held.delete(write);
      write();
    }
  }

  /** Rolls back the writes of a term that ended before it was confirmed. */
  discardHeld(): void {
    this.#held.clear();
    for (const entry of this.entries.values()) {
      if (!entry.held) continue;
      entry.held = null;
      entry.onChange?.();
    }
  }

  /**
   * Withdraws every value from replication after a lost merge (E20). The losing side has often held
   * an election, so its versions have the higher epoch and would overwrite the winner's.
   */
  abandon(): void {
    for (const entry of this.entries.values()) {
      entry.abandoned = entry.published ?? entry.abandoned;
      entry.published = null;
    }
  }

  /**
   * Puts the abandoned values back, unless the winning side has values that they would mix with.
   */
  restoreIfEmpty(): void {
    if (this.versions.length > 0) return;
    for (const entry of this.entries.values()) {
      if (entry.abandoned) this.#publish(entry, entry.abandoned, entry.abandoned.version);
    }
  }

  /** Resets the states for which the winning side turned out to have no value. */
  discardAbandoned(): void {
    for (const entry of this.entries.values()) {
      if (!entry.abandoned) continue;
      entry.abandoned = null;
      entry.onChange?.();
    }
  }

  /** Adopts another member's value if it is newer. */
  merge(name: string, version: Version, payload: Payload): void {
    if (!isNewer(version, this.entries.get(name)?.published?.version)) return;
    try {
      const value = this.#context.payloads.unpack(payload, `state ${formatValue(name)}`, 'value');
      this.#publish(this.entry(name), { value, payload }, version);
    } catch (error) {
      this.#context.fault('invalid-value', (error as Error).message, error);
    }
  }

  /** Reports values that this leader replaced without ever having seen them. */
  reportOverwritten(theirs: readonly NamedVersion[]): void {
    for (const [name, [epoch]] of theirs) {
      const entry = this.entries.get(name);
      if (entry?.createdInEpoch !== this.#context.tenure.epoch || epoch >= entry.createdInEpoch) {
        continue;
      }

      entry.createdInEpoch = 0;
      this.#context.fault(
        'internal-error',
        `State ${formatValue(name)} was set before an earlier value arrived from another member, so that value is lost. Either the member was unreachable, or set() was called before ready() resolved.`,
      );
    }
  }

  #hold(write: () => void): void {
    const isWaiting = this.hasHeldValues;
    this.#held.add(write);
    this.publishHeld();
    if (this.hasHeldValues && !isWaiting) void this.#publishWhenConfirmed();
  }

  #publishOwn(entry: Entry, snapshot: Snapshot): void {
    const { tenure, instance } = this.#context;
    const { published } = entry;
    if (entry.held === snapshot) entry.held = null;
    if (!published) entry.createdInEpoch = tenure.epoch;
    const count = published?.version[0] === tenure.epoch ? published.version[1] + 1 : 1;
    this.#publish(entry, snapshot, [tenure.epoch, count, instance]);
  }

  async #publishWhenConfirmed(): Promise<void> {
    while (this.hasHeldValues) {
      await this.#context.tenure.confirmation();
      this.publishHeld();
    }
  }

  #publish(entry: Entry, snapshot: Snapshot, version: Version): void {
    entry.published = { ...snapshot, version };
    entry.abandoned = null;
    this.#onPublish(entry);
    entry.onChange?.();
  }
}

export function isNewer(version: Version, other: Version | undefined): boolean {
  if (!other) return true;
  const difference = version[0] - other[0] || version[1] - other[1];
  return difference > 0 || (difference === 0 && version[2] > other[2]);
}
