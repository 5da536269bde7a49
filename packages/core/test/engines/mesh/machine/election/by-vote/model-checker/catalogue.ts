import {
  differenceOf,
  isSameVoter,
  type Voter,
} from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-config.ts';
import {
  refusalOf,
  type SafetyRules,
} from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-state.ts';
import { violationOf } from './disk.ts';
import { Interner } from './interner.ts';
import { diskOf, type Input, type ModelVoter, type Outcome, outcomeOf } from './model-voter.ts';
import type { Packet } from './packet.ts';
import { isRelevant } from './relevance.ts';

export interface CatalogueOptions {
  readonly rules: SafetyRules;
  readonly epochs: number;
  readonly versions: number;
  readonly founders: readonly Voter[];
  readonly hasOpenWrites: boolean;
  readonly isCalm: boolean;
}

/** A transition of one voter, expressed in interned ids. */
export interface Move {
  /** Shared by inputs with the same outcome. */
  readonly number: number;
  readonly input: number;
  readonly state: number;
  /** Sorted. */
  readonly sent: readonly number[];
  /** The epoch won by this move, or 0. */
  readonly won: number;
  /** The violated storage invariant, if any. */
  readonly violation: string | null;
}

type Kind = Omit<Move, 'number' | 'input'>;

/**
 * Interns voter states and packets, and memoizes transitions. The production code runs once per
 * pair, and the search works on integers.
 */
export class Catalogue {
  readonly states = new Interner<ModelVoter>();
  readonly packets = new Interner<Packet>();
  readonly inputs = new Interner<Input>();
  readonly #options: CatalogueOptions;
  readonly #kinds = new Interner<Kind>();
  /** By state. */
  readonly #ownMoves: (readonly Move[])[] = [];
  /** By state and packet; dense, since a sparse array is slow. */
  readonly #receiveMoves: (readonly Move[] | null)[][] = [];
  /** By state: for each packet 1 where it is relevant, else 0. */
  readonly #relevance: Uint8Array[] = [];
  #capacity = 256;

  constructor(options: CatalogueOptions) {
    this.#options = options;
  }

  state(state: ModelVoter): number {
    const number = this.states.number(state);
    if (number < this.#relevance.length) return number;
    const row = new Uint8Array(this.#capacity);
    for (let packet = 0; packet < this.packets.size; packet += 1) {
      row[packet] = this.#judge(packet, state);
    }
    this.#relevance.push(row);
    return number;
  }

  packet(packet: Packet): number {
    const count = this.packets.size;
    const number = this.packets.number(packet);
    if (number < count) return number;
    if (number >= this.#capacity) this.#grow();
    for (const [state, row] of this.#relevance.entries()) {
      row[number] = this.#judge(number, this.states.value(state));
    }
    return number;
  }

  /**
   * Returns 1 for each packet that is relevant in `state`. Valid until a new packet is interned.
   */
  relevance(state: number): Uint8Array {
    return this.#relevance[state] as Uint8Array;
  }

  /** The number of distinct moves. */
  get moveCount(): number {
    return this.#kinds.size;
  }

  /** Returns the moves that need no incoming packet. */
  ownMoves(state: number): readonly Move[] {
    this.#ownMoves[state] ??= this.#inputsOf(this.states.value(state)).flatMap((input) =>
      this.#movesOf(state, input),
    );
    return this.#ownMoves[state];
  }

  /** Returns the moves for receiving a packet. There are none during a write. */
  receiveMoves(state: number, packet: number): readonly Move[] {
    this.#receiveMoves[state] ??= [];
    const row = this.#receiveMoves[state];
    while (row.length <= packet) row.push(null);
    row[packet] ??= this.#receive(state, packet);
    return row[packet];
  }

  #receive(state: number, packet: number): readonly Move[] {
    const isDeaf = this.states.value(state).voterState.isStoring;
    if (isDeaf || this.relevance(state)[packet] === 0) return [];
    const received = this.packets.value(packet);
    const hasEvidence = received.type === 'request-vote' && !this.#options.isCalm;
    const ways = hasEvidence ? [true, false] : [true];
    return ways.flatMap((isRecent) =>
      this.#movesOf(state, { type: 'receive', packet: received, isRecent }),
    );
  }

  #inputsOf({ voterState, disk }: ModelVoter): Input[] {
    const { role, record, isStoring } = voterState;
    const { isCalm, rules } = this.#options;
    const inputs: Input[] = isCalm ? [] : [{ type: 'crash', isWritten: true }];
    // During a write, a voter steps down only because its lease expired.
    const isLeaving = isCalm || isStoring ? role === 'leader' : role !== 'follower';
    if (isLeaving) inputs.push({ type: 'step-down' });
    if (disk) inputs.push({ type: 'crash', isWritten: false });
    if (isStoring) return [...inputs, { type: 'stored' }, ...(isCalm ? [] : [FAIL])];
    const isFree = role === 'follower' || role === 'candidate';
    if (isFree && record.config) inputs.push({ type: 'campaign' });
    const changes = this.#changesOf(record.config?.voters ?? []);
    const allowed = changes.filter((voters) => refusalOf(voterState, voters, rules) === null);
    return [...inputs, ...allowed.map((voters) => ({ type: 'reconfigure', voters }) as const)];
  }

  /**
   * Returns every other voter set. A voter with new storage is added through `introduce` instead.
   */
  #changesOf(voters: readonly Voter[]): Voter[][] {
    const isIn = (one: Voter) => voters.some((voter) => isSameVoter(voter, one));
    const others = this.#options.founders.filter((founder) => !isIn(founder));
    let sets: Voter[][] = [[]];
    for (const voter of [...voters, ...others]) {
      sets = sets.flatMap((set) => [set, [...set, voter]]);
    }
    return sets.filter((set) => differenceOf(voters, set) > 0);
  }

  #movesOf(state: number, input: Input): Move[] {
    const value = this.states.value(state);
    const outcome = outcomeOf(value, input, this.#options.rules);
    const violation = violationOf(diskOf(value), diskOf(outcome.state));
    const number = this.inputs.number(input);
    // Discard no-ops.
    return this.#endsOf(outcome, violation)
      .filter((kind) => kind.state !== state || kind.sent.length > 0 || kind.won > 0)
      .map((kind) => ({ ...kind, number: this.#kinds.number(kind), input: number }));
  }

  /**
   * A write completes, is lost in a crash, is followed by a crash before the reply, or fails. If it
   * is then repeated, failing again leads nowhere new.
   */
  #endsOf({ state, sent, won }: Outcome, violation: string | null, hasFailed = false): Kind[] {
    if (!this.#isWithin(state)) return [];
    const { hasOpenWrites, isCalm, rules } = this.#options;
    if (hasOpenWrites || !state.voterState.isStoring) {
      const packets = new Set(sent.map((packet) => this.packet(packet)));
      const inOrder = [...packets].sort((a, b) => a - b);
      return [{ state: this.state(state), sent: inOrder, won, violation }];
    }
    const ends = isCalm
      ? ENDS_OF_WRITE.slice(0, 1)
      : [...ENDS_OF_WRITE, ...(hasFailed ? [] : [FAIL])];
    return ends.flatMap((end) => {
      const next = outcomeOf(state, end, rules);
      const both = { ...next, sent: [...sent, ...next.sent], won: won || next.won };
      return this.#endsOf(
        both,
        violation ?? violationOf(diskOf(state), diskOf(next.state)),
        end === FAIL,
      );
    });
  }

  #isWithin({ voterState }: ModelVoter): boolean {
    const { epoch, config } = voterState.record;
    return epoch <= this.#options.epochs && (config?.version ?? 0) <= this.#options.versions;
  }

  #judge(packet: number, state: ModelVoter): number {
    const value = this.packets.value(packet);
    const isGossip = value.type === 'config' || value.type === 'epoch';
    if (isGossip && this.#options.isCalm) return 0;
    return Number(isRelevant(value, state, this.#options.rules));
  }

  #grow(): void {
    this.#capacity *= 2;
    for (const [state, row] of this.#relevance.entries()) {
      const wider = new Uint8Array(this.#capacity);
      wider.set(row);
      this.#relevance[state] = wider;
    }
  }
}

const FAIL: Input = { type: 'fail' };
const ENDS_OF_WRITE: readonly Input[] = [
  { type: 'stored' },
  { type: 'crash', isWritten: false },
  { type: 'crash', isWritten: true },
];
