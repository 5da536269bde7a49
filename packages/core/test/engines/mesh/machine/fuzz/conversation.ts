import type { Dice } from '../../../../../../../test-support/fuzz/dice.ts';
import { encode, type Message } from '../../../../../src/engines/mesh/machine/wire/message.ts';
import type { MemberRecord } from '../../../../../src/engines/mesh/machine/wire/record.ts';

/** How many unconnected nodes the peers gossip about. */
const UNCONNECTED_NODES = 100;
const METAS = ['', '{}', '"ü🙂"', JSON.stringify({ name: 'a'.repeat(200) })];
const EXTRAS = ['{}', '{"a":1}', JSON.stringify({ name: 'a'.repeat(200) })];

/** The compiler rejects a missing type or field. */
type Makers = { [Type in Message['type']]: (peer: number) => Omit<Message<Type>, 'type'> };

/** Generates valid mesh messages of every type. */
export class Conversation {
  readonly #dice: Dice;
  /** The peers' instance IDs. */
  readonly #peers: string[];
  #sequence = 0;
  /** The index of the newest unconnected node. */
  #newest = UNCONNECTED_NODES;
  /** The machine's epoch. Peers name epochs near it, because the machine ignores all others. */
  epoch = 1;

  constructor(dice: Dice, peers: number) {
    this.#dice = dice;
    this.#peers = Array.from({ length: peers }, (_, peer) => `peer-${peer}.0`);
  }

  /** Restarts a peer, usually with a new ID, because an instance that has left is ignored. */
  restart(peer: number): void {
    const number = ++this.#sequence;
    this.#peers[peer] = `peer-${this.#dice.once(4) ? peer : number}.${number}`;
  }

  hello(peer: number): Message<'hello'> {
    const self: MemberRecord = { ...this.#record(String(this.#peers[peer])), status: 'alive' };
    const records = [self, ...this.#records(5)];
    return { type: 'hello', fingerprint: 'oldest-node', known: true, self, records };
  }

  message(peer: number): Message {
    return this.messageOf(this.#dice.pick(this.types), peer);
  }

  messageOf(type: Message['type'], peer: number): Message {
    return { type, ...this.#makers[type](peer) } as Message;
  }

  readonly #makers: Makers = {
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
    unheard: () => this.#ping(),
    beat: () => this.#ping(),
    lost: () => ({ instance: this.#anyName() }),
  };

  /** Ordered by the codec's type codes. */
  readonly types = Object.keys(this.#makers) as Message['type'][];

  #ping() {
    return { sequence: this.#dice.below(10_000), digest: this.#dice.below(2 ** 28) };
  }

  #leave(peer: number): MemberRecord {
    return { ...this.#record(String(this.#peers[peer])), status: 'left' };
  }

  /** A relayed message, usually addressed to this node. */
  #relay(peer: number): Omit<Message<'relay'>, 'type'> {
    return {
      origin: this.#anyName(),
      target: this.#dice.once(4) ? this.#anyName() : 'me-1',
      sequence: ++this.#sequence,
      hops: this.#dice.below(256),
      payload: encode(this.message(peer)),
    };
  }

  #records(most: number): MemberRecord[] {
    return Array.from({ length: this.#dice.below(most) }, () => this.#anyRecord());
  }

  #anyRecord() {
    return this.#record(this.#anyName());
  }

  #record(name: string): MemberRecord {
    const dice = this.#dice;
    return {
      id: name === 'me-1' ? 'me' : name.replace(/\..*/, ''),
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
      hasJob: dice.once(2),
      failedTurns: dice.below(3),
      meta: dice.pick(METAS),
      ...(dice.once(4) && { extra: dice.pick(EXTRAS) }),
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
