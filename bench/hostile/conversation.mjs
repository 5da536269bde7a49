import { encode } from '../../packages/core/dist/engines/mesh/machine/wire/message.js';

/** How many unconnected nodes the peers gossip about. */
const UNCONNECTED_NODES = 100;
const METAS = ['', '{}', '"ü🙂"', JSON.stringify({ name: 'a'.repeat(200) })];

/** Generates valid mesh messages of every type. */
export class Conversation {
  #dice;
  /** The peers' instance IDs. */
  #peers;
  #sequence = 0;
  /** The index of the newest unconnected node. */
  #newest = UNCONNECTED_NODES;
  /** The machine's epoch. Peers name epochs near it, because the machine ignores all others. */
  epoch = 1;

  constructor(dice, peers) {
    this.#dice = dice;
    this.#peers = Array.from({ length: peers }, (_, peer) => `peer-${peer}.0`);
  }

  /** Restarts a peer, usually with a new ID, because an instance that has left is ignored. */
  restart(peer) {
    const number = ++this.#sequence;
    this.#peers[peer] = `peer-${this.#dice.once(4) ? peer : number}.${number}`;
  }

  hello(peer) {
    const self = { ...this.#record(this.#peers[peer]), status: 'alive' };
    const records = [self, ...this.#records(5)];
    return { type: 'hello', fingerprint: 'oldest-node', known: true, self, records };
  }

  message(peer) {
    return this.messageOf(this.#dice.pick(this.types), peer);
  }

  messageOf(type, peer) {
    return { type, ...this.#makers[type](peer) };
  }

  #makers = {
    hello: (peer) => this.hello(peer),
    ping: () => this.#ping(),
    pong: () => ({ ...this.#ping(), claim: this.#dice.below(2 ** 28) }),
    records: (peer) => ({
      records: this.#dice.once(200) ? [this.#leave(peer)] : this.#records(20),
    }),
    transfer: () => ({ epoch: this.#epoch() }),
    relay: (peer) => this.#relay(peer),
    channel: () => ({
      channel: `channel-${this.#dice.below(300)}`,
      base: Math.max(0, this.#sequence - this.#dice.below(3)),
      sequence: ++this.#sequence,
      epoch: this.#dice.once(2) ? 0 : this.#epoch(),
      data: this.#dice.bytes(this.#dice.below(100)),
    }),
    fenced: () => ({ epoch: this.#epoch(), backoffMs: this.#dice.below(5_000) }),
    ballot: () => ({ payload: this.#dice.bytes(this.#dice.below(50)) }),
  };

  /** Ordered by the codec's type codes. */
  types = Object.keys(this.#makers);

  #ping() {
    return { sequence: this.#dice.below(10_000), digest: this.#dice.below(2 ** 28) };
  }

  #leave(peer) {
    return { ...this.#record(this.#peers[peer]), status: 'left' };
  }

  /** A relayed message, usually addressed to this node. */
  #relay(peer) {
    return {
      origin: this.#anyName(),
      target: this.#dice.once(4) ? this.#anyName() : 'me-1',
      sequence: ++this.#sequence,
      hops: this.#dice.below(256),
      payload: encode(this.message(peer)),
    };
  }

  #records(most) {
    return Array.from({ length: this.#dice.below(most) }, () => this.#anyRecord());
  }

  #anyRecord() {
    return this.#record(this.#anyName());
  }

  #record(name) {
    const dice = this.#dice;
    return {
      id: name === 'me-1' ? 'me' : name.split('.')[0],
      instance: name,
      birth: 1 + dice.below(1_000),
      incarnation: 1 + dice.below(50),
      startedAt: dice.below(5_000),
      status: dice.once(4) ? dice.pick(['dead', 'left', 'replaced']) : 'alive',
      candidate: !dice.once(4),
      claimed: dice.once(4) ? this.#epoch() : 0,
      reason: dice.pick(['elected', 'preempted', 'transferred']),
      succeeds: dice.below(3),
      yielded: dice.below(3),
      nodeCount: dice.below(10),
      createdAt: dice.below(5_000),
      sideSize: dice.below(10),
      hidden: dice.once(2),
      meta: dice.pick(METAS),
    };
  }

  #epoch() {
    return Math.max(1, this.epoch - 1 + this.#dice.below(3));
  }

  /** Picks a peer, this node, or one of a constantly changing set of unconnected nodes. */
  #anyName() {
    const dice = this.#dice;
    if (dice.once(10)) return 'me-1';
    if (dice.once(2)) return dice.pick(this.#peers);
    if (dice.once(1_000)) this.#newest += 1;
    return `stranger-${this.#newest - dice.below(UNCONNECTED_NODES)}`;
  }
}
