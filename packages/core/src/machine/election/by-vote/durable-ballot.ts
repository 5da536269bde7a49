import { type Context, emit, isPlausible } from '../../context.ts';
import { CodecError } from '../../wire/fields.ts';
import {
  type Ballot,
  type BallotEffect,
  type BallotStep,
  receiveConfig,
  standDown,
  startBallot,
  stored,
} from './ballot.ts';
import { decodeRecord, encodeRecord } from './record-codec.ts';
import type { QuorumSettings } from './settings.ts';
import { compareConfigs, hasVoter, type VoterConfig } from './voter-config.ts';
import { blankRecord, type VoterRecord } from './voter-record.ts';
import type { StorageProblem, VoterRole } from './voting.ts';

/** Effects of the ballot that the rest of the election carries out. */
export type FollowingEffect = Exclude<BallotEffect, { readonly type: 'store' }>;

/**
 * Keeps this node's ballot in the store. While the host writes the record, new messages wait, and so do the
 * answers that rest on it. A node without a store has no ballot, and only observes (Q2).
 */
export class DurableBallot {
  readonly #context: Context;
  readonly #settings: QuorumSettings;
  readonly #carryOut: (effect: FollowingEffect) => void;
  #ballot: Ballot | null = null;
  /** Whether this voter still waits for the host to give it the stored record. */
  #isPending: boolean;
  #isFounded = false;
  #ticket = 0;
  /** Inputs that wait until the host has written the record. */
  #deferred: (() => void)[] = [];
  /** The newest config that this node has heard of, for an observer without a storage. */
  #knownConfig: VoterConfig | null = null;

  constructor(
    context: Context,
    settings: QuorumSettings,
    carryOut: (effect: FollowingEffect) => void,
  ) {
    this.#context = context;
    this.#settings = settings;
    this.#carryOut = carryOut;
    this.#isPending = context.options.hasStore ?? false;
  }

  get ballot(): Ballot | null {
    return this.#ballot;
  }

  get isStoring(): boolean {
    return this.#ballot?.isStoring ?? false;
  }

  /** The epoch that this voter has reached. */
  get reached(): number {
    return this.#ballot?.record.epoch ?? 0;
  }

  get config(): VoterConfig | null {
    return this.#ballot?.record.config ?? this.#knownConfig;
  }

  /** Whether every founder is known to have stored the first config (Q0). */
  get isFounded(): boolean {
    return this.#isFounded || this.reached > 0;
  }

  get role(): VoterRole {
    if (this.#isPending) return 'starting';
    if (!this.#ballot) return 'observer';
    const { record, self } = this.#ballot;
    if (hasVoter(record.config, self)) return this.isFounded ? 'voter' : 'founding';
    return record.config === null && this.#settings.voters.includes(self.id)
      ? 'founding'
      : 'observer';
  }

  founded(): void {
    this.#isFounded = true;
  }

  /** Takes what the store held (Q1). */
  restore(bytes: Uint8Array | null, freshId: string): void {
    if (!this.#isPending) return;
    const { id, instance } = this.#context.options;
    try {
      const record = bytes ? this.#read(bytes) : blankRecord(freshId);
      this.#isPending = false;
      this.#ballot = { ...startBallot(id, instance, record), isStoring: bytes === null };
      if (!bytes) this.#store(record);
    } catch (error) {
      if (!(error instanceof CodecError)) throw error;
      this.fail('storage-corrupt', `the stored record is unusable: ${error.message}`);
    }
  }

  #read(bytes: Uint8Array): VoterRecord {
    const record = decodeRecord(bytes, this.#context.options);
    const reached = Math.max(record.epoch, record.config?.epoch ?? 0);
    if (reached === 0 || isPlausible(this.#context, reached)) return record;
    throw new CodecError(`no cluster can have reached epoch ${reached}`);
  }

  /** The store does not work, so this node only observes from now on (Q2). */
  fail(problem: StorageProblem, message: string): void {
    if (!this.#isPending && !this.#ballot) return;
    this.#isPending = false;
    this.#knownConfig = this.config;
    this.#ballot = null;
    this.#deferred = [];
    const detail = `this node only observes from now on: ${message}`;
    emit(this.#context, { type: 'fault', code: problem, message: detail });
  }

  stored(ticket: number): void {
    if (!this.isStoring || ticket !== this.#ticket) return;
    this.step((ballot) => stored(ballot));
    for (const input of this.#deferred.splice(0)) this.whenStored(input);
  }

  /** Runs `input` now or, while the host writes the record, later; drops it when too many wait already. */
  whenStored(input: () => void): void {
    if (!this.isStoring) input();
    else if (this.#deferred.length < MAX_DEFERRED) this.#deferred.push(input);
  }

  /** Takes a step of the ballot, and carries out its effects. A node without a ballot does nothing. */
  step(step: (ballot: Ballot) => BallotStep): void {
    if (!this.#ballot) return;
    const { ballot, effects } = step(this.#ballot);
    this.#ballot = ballot;
    for (const effect of effects) {
      if (effect.type === 'store') this.#store(effect.record);
      else this.#carryOut(effect);
    }
  }

  standDown(): void {
    if (this.#ballot) this.#ballot = standDown(this.#ballot);
  }

  /** Takes a config that is newer; an observer without a storage only keeps it in mind. */
  takeConfig(group: string, config: VoterConfig): void {
    this.step((ballot) => receiveConfig(ballot, group, config));
    const known = this.#knownConfig;
    if (!known || compareConfigs(config, known) > 0) this.#knownConfig = config;
  }

  #store(record: VoterRecord): void {
    this.#ticket += 1;
    const bytes = encodeRecord(record, this.#context.options);
    emit(this.#context, { type: 'store', ticket: this.#ticket, bytes });
  }
}

/** A write takes milliseconds, in which the other voters send a handful of messages. */
const MAX_DEFERRED = 64;
