import { byRank } from '../../packages/core/dist/engines/mesh/machine/election/by-rank/by-rank.js';
import { oldestNode } from '../../packages/core/dist/engines/mesh/machine/election/strategy.js';
import { Machine } from '../../packages/core/dist/engines/mesh/machine/machine.js';
import { decode, encode } from '../../packages/core/dist/engines/mesh/machine/wire/message.js';
import { Conversation } from './conversation.mjs';

const PEERS = 8;
const [VERSION] = encode({ type: 'transfer', epoch: 1 });
/** The codec's type codes. */
const PING = 1;
const RECORDS = 3;
/** All peers together send 500 messages per second. */
const MESSAGE_MS = 2;
/** The machine evicts every member within this time. */
const EVICTED_MS = 60_000;

/** A mesh node with eight hostile peers, in virtual time. */
export class MachineTarget {
  name = 'mesh codec and state machine';
  #dice;
  #talk;
  #machine;
  #now = 0;
  #peer = 0;
  /** Peers whose links the machine has rejected and now ignores. */
  #refused = new Set();
  #failures = 0;
  #maxAnswers = 0;

  constructor(dice) {
    this.#dice = dice;
    this.#talk = new Conversation(dice, PEERS);
    this.#start();
  }

  get note() {
    const failed = `failed ${this.#failures} times on ID conflicts`;
    return `the node ${failed}; one message made it send ${this.#maxAnswers} at most`;
  }

  make() {
    this.#peer = this.#dice.below(PEERS);
    this.#talk.epoch = this.#machine.epoch;
    return this.#talk.message(this.#peer);
  }

  /** Uses the same type, because the codec would not encode another type's fields. */
  another({ type }) {
    return this.#talk.messageOf(type, this.#dice.below(PEERS));
  }

  encode(message) {
    return encode(message);
  }

  /** Returns the message type if it decodes without a protocol violation, or `null`. */
  receive(bytes) {
    this.#pass(MESSAGE_MS);
    if (this.#machine.state === 'failed') {
      this.#failures += 1;
      this.#start();
    }
    if (this.#dice.once(this.#refused.has(this.#peer) ? 5 : 2_000)) this.#link(this.#peer);
    this.#machine.input(this.#now, (it) => it.receive(String(this.#peer), bytes));
    const effects = this.#effects();
    const isViolation = ({ type }) => type === 'violation';
    const answers = effects.filter(({ type }) => type === 'send').length;
    this.#maxAnswers = Math.max(this.#maxAnswers, answers);
    // Before a peer's hello is accepted, other versions are dropped without a violation.
    if (bytes[0] !== VERSION) return null;
    return effects.some(isViolation) ? null : this.#talk.types[bytes[1]];
  }

  /** Drops all links and waits for the machine to evict every member. */
  rest() {
    for (let peer = 0; peer < PEERS; peer += 1)
      this.#machine.input(this.#now, (it) => it.linkDown(String(peer), 'lost'));
    for (const end = this.#now + EVICTED_MS; this.#now < end; ) this.#pass(1_000);
    for (let peer = 0; peer < PEERS; peer += 1) this.#link(peer);
  }

  /** Drains the machine's effects, answering pings so that the peers are not evicted. */
  #effects() {
    const effects = this.#machine.drain();
    for (const { type, peer, bytes } of effects) {
      if (type !== 'send') continue;
      if (bytes[1] === RECORDS && isRefusal(bytes)) this.#refused.add(Number(peer));
      if (bytes[1] !== PING) continue;
      const pong = encode({ ...decode(bytes), type: 'pong', claim: 0 });
      this.#machine.input(this.#now, (it) => it.receive(peer, pong));
    }
    return effects;
  }

  /** Reconnects a peer over a new link. */
  #link(peer) {
    const key = String(peer);
    this.#talk.restart(peer);
    this.#refused.delete(peer);
    this.#machine.input(this.#now, (it) => it.linkDown(key, 'lost'));
    this.#machine.input(this.#now, (it) => it.linkUp(key));
    this.#machine.input(this.#now, (it) => it.receive(key, encode(this.#talk.hello(peer))));
    this.#effects();
  }

  #pass(ms) {
    this.#now += ms;
    if (this.#now < this.#machine.nextDeadline()) return;
    this.#machine.advance(this.#now);
    this.#effects();
  }

  /** Starts a node. Also replaces one that failed because its peers reported an ID conflict. */
  #start() {
    const strategy = oldestNode();
    this.#machine = new Machine({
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
function isRefusal(bytes) {
  return decode(bytes).records.some(({ status }) => status === 'replaced');
}
