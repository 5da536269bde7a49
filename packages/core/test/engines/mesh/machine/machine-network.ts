import type { Machine } from '../../../../src/engines/mesh/machine/machine.ts';
import type { Message } from '../../../../src/engines/mesh/machine/wire/message.ts';
import { decode, encode } from '../../../../src/engines/mesh/machine/wire/message.ts';
import type { MemberRecord } from '../../../../src/engines/mesh/machine/wire/record.ts';
import { type Random, seededRandom } from '../../../../src/testing/simulator/sim-random.ts';
import { hello, lone } from './bench.ts';

interface Flight {
  readonly at: number;
  readonly from: string;
  readonly to: string;
  readonly bytes: Uint8Array;
}

// Stops a machine that is always due. Ten minutes of a small cluster take far fewer rounds.
const MAX_ROUNDS = 1_000_000;

/**
 * Runs machines in virtual time. Unlike the simulator, it has explicit links and lets tests forge
 * messages. Peer keys are instance names.
 */
export class MachineNetwork {
  latencyMs = 10;
  #now = 0;
  readonly #random: Random = seededRandom(1, 0);
  readonly #machines = new Map<string, Machine>();
  readonly #liars = new Set<string>();
  #flights: Flight[] = [];

  get now(): number {
    return this.#now;
  }

  /** Starts a machine with no links. */
  add(id: string, instance: string, startedAt: number): Machine {
    const { now } = this;
    const random = this.#random;
    const machine = lone({ id, instance, startedAt, random, now });
    this.#machines.set(instance, machine);
    return machine;
  }

  at(instance: string): Machine {
    const machine = this.#machines.get(instance);
    if (machine === undefined) throw new RangeError(`no machine ${instance}`);
    return machine;
  }

  link(instance: string, ...others: readonly string[]): void {
    for (const other of others) {
      this.at(instance).input(this.now, (it) => it.linkUp(other));
      this.at(other).input(this.now, (it) => it.linkUp(instance));
      this.#collect();
    }
  }

  /** Opens the socket that a page dials to its room's server. */
  dial(page: string, server: string): void {
    this.at(page).input(this.now, (it) => it.linkUp(server, 2, undefined, undefined, true));
    this.at(server).input(this.now, (it) => it.linkUp(page, 2));
    this.#collect();
  }

  unlink(one: string, other: string): void {
    this.at(one).input(this.now, (it) => it.linkDown(other, 'failed'));
    this.at(other).input(this.now, (it) => it.linkDown(one, 'failed'));
    this.#collect();
  }

  /** Adds a scripted member that answers pings and can send forged messages. */
  addLiar(record: MemberRecord, to: string): void {
    this.#liars.add(record.instance);
    this.at(to).input(this.now, (it) => it.linkUp(record.instance));
    this.deliver(record.instance, to, hello({ self: record, records: [] }));
  }

  /** Closes a liar's only link. */
  removeLiar(instance: string, from: string): void {
    this.#liars.delete(instance);
    this.at(from).input(this.now, (it) => it.linkDown(instance, 'closed'));
    this.#collect();
  }

  /** Delivers a message immediately, from any sender. */
  deliver(from: string, to: string, message: Message): void {
    this.at(to).input(this.now, (it) => it.receive(from, encode(message)));
    this.#collect();
  }

  run(ms: number): void {
    const end = this.now + ms;
    for (let rounds = 0; this.#nextAt() <= end; rounds += 1) {
      if (rounds > MAX_ROUNDS) throw new Error(`virtual time is stuck at ${this.now} ms`);
      const next = this.#nextAt();
      this.#now = Math.max(this.now, next);
      this.#deliver();
      for (const machine of this.#machines.values()) {
        if (machine.nextDeadline() <= this.now) machine.advance(this.now);
      }
      this.#collect();
    }
    this.#now = end;
  }

  #nextAt(): number {
    const deadlines = [...this.#machines.values()].map((machine) => machine.nextDeadline());
    return Math.min(...deadlines, ...this.#flights.map(({ at }) => at));
  }

  #deliver(): void {
    const due = this.#flights.filter(({ at }) => at <= this.now);
    this.#flights = this.#flights.filter(({ at }) => at > this.now);
    for (const { from, to, bytes } of due) {
      if (this.#liars.has(to)) this.#answer(to, from, bytes);
      else this.#machines.get(to)?.input(this.now, (it) => it.receive(from, bytes));
    }
  }

  #answer(liar: string, to: string, bytes: Uint8Array): void {
    const message = decode(bytes);
    if (message.type === 'ping' || message.type === 'beat')
      this.deliver(liar, to, { ...message, type: 'pong', claim: 0 });
  }

  #collect(): void {
    for (const [from, machine] of this.#machines) {
      for (const effect of machine.drain()) {
        if (effect.type !== 'send') continue;
        const { peer: to, bytes } = effect;
        this.#flights.push({ at: this.now + this.latencyMs, from, to, bytes });
      }
    }
  }
}

/** A settled full mesh of `a-1` (the leader), `b-1` and `c-1`. */
export function linkedTrio(): MachineNetwork {
  const network = new MachineNetwork();
  network.add('a', 'a-1', 1000);
  network.add('b', 'b-1', 2000);
  network.add('c', 'c-1', 3000);
  network.link('a-1', 'b-1', 'c-1');
  network.link('b-1', 'c-1');
  network.run(8000);
  return network;
}

export function instancesOf(machine: Machine): readonly string[] {
  return machine.members.map(({ instance }) => instance);
}
