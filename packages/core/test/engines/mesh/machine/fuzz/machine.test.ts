import { test } from 'vitest';
import type { Target } from '../../../../../../../test-support/fuzz/attacker.ts';
import type { Dice } from '../../../../../../../test-support/fuzz/dice.ts';
import { fuzz } from '../../../../../../../test-support/fuzz/fuzz.ts';
import type { Effect } from '../../../../../src/engines/mesh/machine/effect.ts';
import { byRank } from '../../../../../src/engines/mesh/machine/election/by-rank/by-rank.ts';
import { oldestNode } from '../../../../../src/engines/mesh/machine/election/strategy.ts';
import { Machine } from '../../../../../src/engines/mesh/machine/machine.ts';
import {
  decode,
  encode,
  type Message,
} from '../../../../../src/engines/mesh/machine/wire/message.ts';
import { Conversation } from './conversation.ts';

const PEERS = 8;
const [VERSION] = encode({ type: 'transfer', epoch: 1 });
/** The codec's type codes. */
const BEAT = 11;
const PING = 1;
const RECORDS = 3;
/** Stands for every other code, which the machine must skip without a violation (M11c). */
const UNKNOWN_TYPE = 'unknown';
/** All peers together send 500 messages per second. */
const MESSAGE_MS = 2;
/** The machine evicts every member within this time. */
const EVICTED_MS = 60_000;
/** The machine remembers this many former members, which takes about 2 MB. */
const TOMBSTONES = 1024;

/** A mesh node with eight hostile peers, in virtual time. */
class MachineTarget implements Target<Message> {
  readonly types: readonly string[];
  readonly #dice: Dice;
  readonly #talk: Conversation;
  #machine!: Machine;
  #now = 0;
  #peer = 0;
  /** Peers whose links the machine has rejected and now ignores. */
  readonly #refused = new Set<number>();

  constructor(dice: Dice) {
    this.#dice = dice;
    this.#talk = new Conversation(dice, PEERS);
    this.types = [...this.#talk.types, UNKNOWN_TYPE];
    this.#start();
  }

  make() {
    this.#peer = this.#dice.below(PEERS);
    this.#talk.epoch = this.#machine.epoch;
    return this.#talk.message(this.#peer);
  }

  /** Uses the same type, because the codec would not encode another type's fields. */
  another({ type }: Message) {
    return this.#talk.messageOf(type, this.#dice.below(PEERS));
  }

  encode(message: Message) {
    return encode(message);
  }

  /** Returns the message type if it decodes without a protocol violation, or `null`. */
  receive(bytes: Uint8Array): string | null {
    this.#pass(MESSAGE_MS);
    if (this.#machine.state === 'failed') this.#start();
    if (this.#dice.once(this.#refused.has(this.#peer) ? 5 : 2_000)) this.#link(this.#peer);
    this.#machine.input(this.#now, (it) => it.receive(String(this.#peer), bytes));
    const effects = this.#effects();
    // Before a peer's hello is accepted, other versions are dropped without a violation.
    if (bytes[0] !== VERSION) return null;
    return effects.some(({ type }) => type === 'violation')
      ? null
      : (this.types[Number(bytes[1])] ?? UNKNOWN_TYPE);
  }

  /** Drops all links and waits for the machine to evict every member. */
  rest() {
    // Otherwise the heap would depend on how full this table happens to be at each measurement.
    for (let count = 0; count < TOMBSTONES; count += 1) this.#link(count % PEERS);
    for (let peer = 0; peer < PEERS; peer += 1)
      this.#machine.input(this.#now, (it) => it.linkDown(String(peer), 'failed'));
    for (const end = this.#now + EVICTED_MS; this.#now < end;) this.#pass(1_000);
    for (let peer = 0; peer < PEERS; peer += 1) this.#link(peer);
  }

  /** Drains the machine's effects, answering pings so that the peers are not evicted. */
  #effects(): readonly Effect[] {
    const effects = this.#machine.drain();
    for (const effect of effects) {
      if (effect.type !== 'send') continue;
      const { peer, bytes } = effect;
      if (bytes[1] === RECORDS && isRefusal(bytes)) this.#refused.add(Number(peer));
      if (bytes[1] !== PING && bytes[1] !== BEAT) continue;
      const pong = encode({ ...(decode(bytes) as Message<'ping'>), type: 'pong', claim: 0 });
      this.#machine.input(this.#now, (it) => it.receive(peer, pong));
    }
    return effects;
  }

  /** Reconnects a peer over a new link. */
  #link(peer: number): void {
    const key = String(peer);
    this.#talk.restart(peer);
    this.#refused.delete(peer);
    this.#machine.input(this.#now, (it) => it.linkDown(key, 'failed'));
    this.#machine.input(this.#now, (it) => it.linkUp(key));
    this.#machine.input(this.#now, (it) => it.receive(key, encode(this.#talk.hello(peer))));
    this.#effects();
  }

  #pass(ms: number): void {
    this.#now += ms;
    if (this.#now < this.#machine.nextDeadline()) return;
    this.#machine.advance(this.#now);
    this.#effects();
  }

  /** Starts a node. Also replaces one that failed because its peers reported an ID conflict. */
  #start() {
    const strategy = oldestNode();
    this.#machine = new Machine({
      cluster: 'fuzz',
      id: 'me',
      instance: 'me-1',
      startedAt: 1_000,
      elect: byRank(strategy),
      fingerprint: strategy.name,
      detection: { heartbeatIntervalMs: 1_000, suspicionMs: 20_000, minLeaderSuspicionMs: 2_000 },
      joinGraceMs: 3_000,
      isMinEpochPending: false,
      random: () => this.#dice.below(1_000) / 1_000,
      now: this.#now,
      wallNow: 1_800_000_000_000,
    });
    for (let peer = 0; peer < PEERS; peer += 1) this.#link(peer);
  }
}

/** Whether a `records` message says that another instance has replaced the receiver. */
function isRefusal(bytes: Uint8Array): boolean {
  return (decode(bytes) as Message<'records'>).records.some(({ status }) => status === 'replaced');
}

test('the mesh codec and machine neither throw nor leak under hostile messages', () =>
  fuzz((dice) => new MachineTarget(dice), 20_000));
