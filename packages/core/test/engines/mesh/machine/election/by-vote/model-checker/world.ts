import type {
  Voter,
  VoterConfig,
} from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-config.ts';
import { blankRecord } from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-record.ts';
import {
  createVoterState,
  SAFETY_RULES,
} from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-state.ts';
import { BOUNDS, type Bounds, WATCHED, type Watch, type WorldOptions } from './bounds.ts';
import { Catalogue, type Move } from './catalogue.ts';
import { Histories, type History } from './history.ts';
import { GROUP, type ModelVoter } from './model-voter.ts';
import { NumberSets } from './number-sets.ts';
import type { Packet } from './packet.ts';
import { renamingsOf } from './renaming.ts';
import { Symmetry } from './symmetry.ts';

/**
 * Receives each successor state with its actor, input and violation. The `next` array is reused.
 */
export type Visit = (
  next: Int32Array,
  actor: number,
  input: number,
  violation: string | null,
) => void;

/** Pseudo-inputs for a fenced write and a storage loss. */
export const ACTS = -1;
export const LOSES = -2;

/**
 * The model of the voters and their network. A state is an integer array with one entry per voter,
 * one for the packet set and one for the history.
 *
 * A sent packet can be received at any time, any number of times, or never. This covers loss,
 * delay, reordering and duplication without extra steps. Packets are removed only when they can no
 * longer affect any voter.
 *
 * A restarted voter keeps its instance name, so it also receives replies meant for its previous
 * run. This only adds behaviors.
 */
export class World {
  readonly bounds: Bounds;
  readonly catalogue: Catalogue;
  readonly histories: Histories;
  readonly nets = new NumberSets();
  readonly initial: Int32Array;
  readonly #watched: ReadonlySet<Watch>;
  readonly #symmetry: Symmetry;
  /** The state of the last voter once it has lost its storage. */
  readonly #blank: number;
  readonly #netAt: number;
  readonly #historyAt: number;
  readonly #next: Int32Array;
  readonly #net: number[] = [];
  /** The turn in which each move was last made. */
  #madeAt = new Int32Array(1 << 10);
  #turn = 0;

  constructor({ rules = SAFETY_RULES, watched = WATCHED, ...bounds }: WorldOptions = {}) {
    this.bounds = { ...BOUNDS, ...bounds };
    const { voters, epochs, hasSymmetry } = this.bounds;
    const founders = NAMES.slice(0, voters).map((id) => ({ id, storageId: `${id}1` }));
    this.catalogue = new Catalogue({ ...this.bounds, rules, founders });
    this.histories = new Histories(epochs);
    this.#watched = new Set(watched);
    this.#symmetry = this.#symmetryOf(hasSymmetry ? founders : founders.slice(0, 1));
    this.#blank = this.catalogue.state(blankState(NAMES[voters - 1] as string));
    this.#netAt = voters;
    this.#historyAt = voters + 1;
    this.#next = new Int32Array(voters + 2);
    this.initial = this.#bootstrap(founders);
  }

  forEachNext(state: Int32Array, visit: Visit): void {
    const { catalogue, bounds } = this;
    const net = this.nets.row(state[this.#netAt] as number);
    for (let actor = 0; actor < this.#netAt; actor += 1) {
      const own = state[actor] as number;
      this.#turn += 1;
      for (const move of catalogue.ownMoves(own)) this.#make(state, actor, move, visit);
      for (const packet of net) {
        for (const move of catalogue.receiveMoves(own, packet))
          this.#make(state, actor, move, visit);
      }
      if (bounds.hasFence) this.#act(state, actor, visit);
    }
    if (bounds.hasLoss) this.#lose(state, visit);
  }

  /** Replaces a state with its canonical representative, in place. */
  reduce(state: Int32Array): void {
    this.#symmetry.reduce(state);
  }

  /** Returns how many states a canonical state represents. */
  weight(state: Int32Array): number {
    return this.#symmetry.weight(state);
  }

  voter(state: Int32Array, actor: number): ModelVoter {
    return this.catalogue.states.value(state[actor] as number);
  }

  voters(state: Int32Array): ModelVoter[] {
    const actors = Array.from({ length: this.#netAt }, (_, actor) => actor);
    return actors.map((actor) => this.voter(state, actor));
  }

  packets(state: Int32Array): Packet[] {
    const net = this.nets.row(state[this.#netAt] as number);
    return net.map((packet) => this.catalogue.packets.value(packet));
  }

  history(state: Int32Array): History {
    return this.histories.value(state[this.#historyAt] as number);
  }

  #make(state: Int32Array, actor: number, move: Move, visit: Visit): void {
    if (this.#isMade(move.number)) return;
    this.#next.set(state);
    this.#next[actor] = move.state;
    this.#deliver(state, move.sent);
    const isWatched = this.#watched.has('disk');
    const violation = this.#win(state, actor, move.won) ?? (isWatched ? move.violation : null);
    visit(this.#next, actor, move.input, violation);
  }

  /** Whether a different input already produced this move in this turn. */
  #isMade(move: number): boolean {
    if (move >= this.#madeAt.length) {
      const longer = new Int32Array(2 * this.catalogue.moveCount);
      longer.set(this.#madeAt);
      this.#madeAt = longer;
    }
    if (this.#madeAt[move] === this.#turn) return true;
    this.#madeAt[move] = this.#turn;
    return false;
  }

  /** Adds `sent` to the next state's network and prunes irrelevant packets. */
  #deliver(state: Int32Array, sent: readonly number[]): void {
    const before = this.nets.row(state[this.#netAt] as number);
    const after = this.#net;
    const a = this.#relevance(0);
    const b = this.#relevance(1);
    const c = this.#relevance(2);
    const d = this.#relevance(3);
    after.length = 0;
    for (const packet of before) {
      if (a[packet] || b[packet] || c[packet] || d[packet]) after.push(packet);
    }
    let isSame = after.length === before.length;
    for (const packet of sent) {
      const isRelevant = a[packet] || b[packet] || c[packet] || d[packet];
      if (isRelevant && insert(after, packet)) isSame = false;
    }
    if (!isSame) this.#next[this.#netAt] = this.nets.number(after);
  }

  /**
   * Returns a voter's relevant packets. Indexes past the last voter model a future storage loss.
   */
  #relevance(voter: number): Uint8Array {
    if (voter < this.#netAt) return this.catalogue.relevance(this.#next[voter] as number);
    const isAhead = this.bounds.hasLoss && !this.history(this.#next).hasLost;
    return isAhead ? this.catalogue.relevance(this.#blank) : NOTHING;
  }

  #win(state: Int32Array, actor: number, epoch: number): string | null {
    if (epoch === 0) return null;
    const before = state[this.#historyAt] as number;
    const { history, violation } = this.histories.win(
      before,
      epoch,
      this.voter(state, actor).voterState,
    );
    this.#next[this.#historyAt] = history;
    return this.#watched.has('wins') ? violation : null;
  }

  #act(state: Int32Array, actor: number, visit: Visit): void {
    const { voterState } = this.voter(state, actor);
    if (voterState.role !== 'leader') return;
    const { history, violation } = this.histories.act(state[this.#historyAt] as number, voterState);
    this.#next.set(state);
    this.#next[this.#historyAt] = history;
    visit(this.#next, actor, ACTS, this.#watched.has('fence') ? violation : null);
  }

  #lose(state: Int32Array, visit: Visit): void {
    if (this.history(state).hasLost) return;
    const actor = this.#netAt - 1;
    this.#next.set(state);
    this.#next[actor] = this.#blank;
    this.#next[this.#historyAt] = this.histories.lose(state[this.#historyAt] as number);
    const { id, storageId } = this.voter(this.#next, actor).voterState.self;
    const news = this.catalogue.packet({ type: 'introduce', voter: { id, storageId } });
    this.#deliver(state, [news]);
    visit(this.#next, actor, LOSES, null);
  }

  /** Builds the state right after bootstrap, before any vote. */
  #bootstrap(voters: readonly Voter[]): Int32Array {
    const config: VoterConfig = { epoch: 0, version: 1, voters };
    const states = voters.map(({ id, storageId }) => {
      const record = { ...blankRecord(storageId), group: GROUP, config };
      const voterState = createVoterState(id, instanceOf(storageId), record);
      return this.catalogue.state({ voterState, disk: null });
    });
    const net = this.nets.number([this.catalogue.packet({ type: 'config', config })]);
    return Int32Array.of(...states, net, this.histories.initial);
  }

  /** The voter that can lose its storage is not symmetric to the others, so it keeps its name. */
  #symmetryOf(voters: readonly Voter[]): Symmetry {
    const ids = voters.map(({ id }) => id);
    const { catalogue, histories, nets } = this;
    const { states, packets } = catalogue;
    return new Symmetry(this.bounds.voters, renamingsOf(ids, Number(this.bounds.hasLoss)), {
      state: (number, renaming) => catalogue.state(renaming.renamed(states.value(number))),
      packet: (number, renaming) => catalogue.packet(renaming.renamed(packets.value(number))),
      net: (number, packet) => nets.number([...nets.row(number)].map(packet).sort((a, b) => a - b)),
      history: (number, renaming) => histories.number(renaming.renamed(histories.value(number))),
    });
  }
}

/** A voter that loses its storage becomes a different voter (Q2). */
function blankState(id: string): ModelVoter {
  const storageId = `${id}2`;
  const voterState = createVoterState(id, instanceOf(storageId), blankRecord(storageId));
  return { voterState, disk: null };
}

function instanceOf(storageId: string): string {
  return `${storageId}-1`;
}

/** Inserts into a sorted array. Returns false if the value was already present. */
function insert(row: number[], value: number): boolean {
  let at = row.length;
  while (at > 0 && (row[at - 1] as number) > value) at -= 1;
  if (at > 0 && row[at - 1] === value) return false;
  row.splice(at, 0, value);
  return true;
}

const NOTHING = new Uint8Array();
const NAMES = ['A', 'B', 'C', 'D'];
