import { REPLICATION_CHANNEL } from '@doyen/core/internal';
import type { Simulation } from '@doyen/core/testing';
import type { Message } from '../../src/replicated/protocol/messages.ts';

interface Packet<Type extends Message['type'] = Message['type']> {
  readonly from: string;
  readonly to: string;
  readonly bytes: number;
  /** For a part of a large message, this is the part's header. */
  readonly message: Message<Type>;
  readonly text: string;
}

/** Records the replication packets that the running nodes send, and optionally drops some. */
export class Wiretap {
  packets: Packet[] = [];
  drop: ((packet: Packet) => boolean) | null = null;
  readonly #senders = new Map<string, (to: string, data: Uint8Array) => void>();

  constructor(sim: Simulation) {
    for (const from of sim.running) {
      const { engine } = sim.node(from);
      const send = engine.send.bind(engine);
      const channel = REPLICATION_CHANNEL;
      this.#senders.set(from, (to, data) => send({ channel, to, instance: null, data, epoch: 0 }));
      engine.send = (outgoing) => {
        const data = outgoing.data as Uint8Array;
        if (outgoing.channel !== channel || data.length === 0) return send(outgoing);
        const text = new TextDecoder().decode(data);
        const [, message] = JSON.parse(text.split('\n', 1)[0] as string);
        const packet = { from, to: outgoing.to as string, bytes: data.length, message, text };
        this.packets.push(packet);
        return this.drop?.(packet) ? 'sent' : send(outgoing);
      };
    }
  }

  ofType<Type extends Message['type']>(type: Type, to?: string): Packet<Type>[] {
    return this.packets.filter(
      (packet) => packet.message.type === type && packet.to === (to ?? packet.to),
    ) as unknown as Packet<Type>[];
  }

  /** The ballot of the last `accept` that a node was sent. */
  ballotOf(id: string): string {
    return this.ofType('accept', id).at(-1)?.message.ballot as string;
  }

  updatesTo(id: string) {
    return this.ofType('accept', id).flatMap(({ message }) => message.update ?? []);
  }

  /** Sends bytes or text as they are, and any other object as a message about the list. */
  inject(from: string, to: string, content: object | string): void {
    const text = typeof content === 'string' ? content : JSON.stringify(['list', content]);
    const data = content instanceof Uint8Array ? content : new TextEncoder().encode(text);
    this.#senders.get(from)?.(to, data);
  }
}
