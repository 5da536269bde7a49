import { BOOLEAN, checkOptions, integer, TEXT } from '../../base/validation.ts';
import { checkBandwidth, checkNumber, checkRange } from './check-range.ts';
import type { Impairment, SimNetwork } from './sim-network.ts';

/** Injects network faults. Nodes are not notified, except by `reconnect()`. */
export class SimNet {
  readonly #network: SimNetwork;
  readonly #ids: () => readonly string[];
  readonly #act: (what: string) => void;

  /** @internal */
  constructor(network: SimNetwork, ids: () => readonly string[], act: (what: string) => void) {
    this.#network = network;
    this.#ids = ids;
    this.#act = act;
  }

  /** Drops all traffic between two nodes or, with `oneWay`, from the first to the second. */
  cut(from: string, to: string, options: { readonly oneWay?: boolean } = {}): void {
    checkOptions({ oneWay: BOOLEAN }, options, 'sim.net.cut()');
    const { oneWay = false } = options;
    this.#check(from, to);
    this.#act(`cut ${from} ${oneWay ? '->' : '--'} ${to}`);
    this.#network.cut(from, to, oneWay);
  }

  /** Removes the cuts between two nodes, in both directions. */
  join(one: string, two: string): void {
    this.#check(one, two);
    this.#act(`join ${one} -- ${two}`);
    this.#network.join(one, two);
  }

  /**
   * Partitions the network into groups, replacing any earlier cuts. Unlisted nodes form one more
   * group. Nodes added later can reach every node.
   */
  partition(groups: readonly (readonly string[])[]): void {
    this.#check(...groups.flat());
    this.#act(`partition ${groups.map((group) => group.join(' ')).join(' | ')}`);
    const groupOf = (id: string) => groups.findIndex((group) => group.includes(id));
    this.#network.uncut();
    for (const [index, one] of this.#ids().entries()) {
      for (const two of this.#ids().slice(index + 1)) {
        if (groupOf(one) !== groupOf(two)) this.#network.cut(one, two, false);
      }
    }
    this.#network.redial();
  }

  /**
   * Stalls one direction of a link, like a TCP peer that stops reading. Each lane buffers up to
   * `maxMessages` (16 by default); after that, sending returns `dropped`.
   */
  stall(from: string, to: string, options: { readonly maxMessages?: number } = {}): void {
    checkOptions({ maxMessages: integer(0, MAX_BUFFERED_MESSAGES) }, options);
    const { maxMessages = 16 } = options;
    this.#check(from, to);
    this.#act(`stall ${from} -> ${to} maxMessages=${maxMessages}`);
    this.#network.stall(from, to, maxMessages);
  }

  /** Ends a stall and delivers the buffered messages in order. */
  unstall(from: string, to: string): void {
    this.#check(from, to);
    this.#act(`unstall ${from} -> ${to}`);
    this.#network.unstall(from, to);
  }

  /** Resets a link: messages in flight are lost, and both nodes see it fail and dial again. */
  reconnect(one: string, two: string): void {
    this.#check(one, two);
    this.#act(`reconnect ${one} -- ${two}`);
    this.#network.reconnect(one, two);
  }

  /** @internal Silently breaks the current link, as a NAT does when it forgets a connection. */
  sever(one: string, two: string): void {
    this.#check(one, two);
    this.#act(`sever ${one} -- ${two}`);
    this.#network.sever(one, two);
  }

  /** @internal Adds lag and loss to the links of one node, replacing any that they had. */
  impair(id: string, { lagMs = 0, lossRate = 0 }: Partial<Impairment> = {}): void {
    this.#check(id);
    this.#act(`impair ${id} lag=${lagMs} loss=${lossRate}`);
    this.#network.impairments.set(id, { lagMs, lossRate });
  }

  /** Ends all cuts, partitions and stalls. */
  heal(): void {
    this.#act('heal');
    this.#network.unstallAll();
    this.#network.uncut();
    this.#network.redial();
  }

  /** Each message is lost with this probability. */
  loss(rate: number): void {
    checkNumber('rate', rate, 0, 1);
    this.#act(`loss ${rate}`);
    this.#network.lossRate = rate;
  }

  /** Sets the range of message latency, in milliseconds. */
  latency(range: readonly [low: number, high: number]): void {
    checkRange('latency', range);
    this.#act(`latency ${range.join('-')}`);
    this.#network.latencyMs = range;
  }

  /**
   * Limits bandwidth. As in WebRTC, messages queue at the sender, heartbeats overtake all but
   * 128 KiB of the queued data, and a link's queue holds 16 MiB. Links share a node's bandwidth
   * evenly.
   *
   * @param kbps - Kilobits per second, at least 1. `Infinity` lifts the limit.
   * @param where - `{ node }` limits a node's upload and download, `{ from }` only its upload, and
   * `{ to }` only its download. `{ from, to }` limits one direction of one link. By default, the
   * limit applies to every node and replaces all earlier limits.
   * @throws TypeError or RangeError for an invalid rate or an unknown node.
   * @example
   * sim.net.bandwidth(400, { node: 'n3' });
   */
  bandwidth(
    kbps: number,
    where: { readonly node?: string; readonly from?: string; readonly to?: string } = {},
  ): void {
    checkBandwidth('kbps', kbps);
    checkOptions({ node: TEXT, from: TEXT, to: TEXT }, where, 'sim.net.bandwidth()');
    const { node, from, to } = where;
    this.#check(...[node, from, to].filter((id) => id !== undefined));
    if (node !== undefined && (from ?? to) !== undefined) {
      throw new TypeError('sim.net.bandwidth(): pass either node, or from and to, but not both.');
    }

    this.#act(`bandwidth ${kbps} ${node ?? `${from ?? '*'} -> ${to ?? '*'}`}`);
    this.#network.bandwidth.limit(kbps, node ?? from, to);
    if (node !== undefined) this.#network.bandwidth.limit(kbps, undefined, node);
  }

  /** Each message arrives twice with this probability. */
  duplicate(rate: number): void {
    checkNumber('rate', rate, 0, 1);
    this.#act(`duplicate ${rate}`);
    this.#network.duplicateRate = rate;
  }

  /** Each message is late with this probability, so that later ones overtake it. */
  reorder(rate: number): void {
    checkNumber('rate', rate, 0, 1);
    this.#act(`reorder ${rate}`);
    this.#network.reorderRate = rate;
  }

  #check(...ids: readonly string[]): void {
    const unknownId = ids.find((id) => !this.#ids().includes(id));
    if (unknownId === undefined) return;
    throw new RangeError(`id must be one of ${this.#ids().join(', ')}, got ${unknownId}`);
  }
}

const MAX_BUFFERED_MESSAGES = 4_096;
