import { type CallContext, type Service, service } from '../../../src/features/service/index.ts';
import type { Message } from '../../../src/features/service/protocol/messages.ts';
import type { Packet } from '../../../src/features/service/protocol/remote-session.ts';
import type { Term } from '../../../src/node/term.ts';
import {
  type SimulateOptions,
  type Simulation,
  simulate,
} from '../../../src/testing/simulator/simulate.ts';

export type { CallContext };

/** Services must behave the same on both engines. */
export const ENGINES = ['tabs', 'mesh'] as const;
export type EngineName = (typeof ENGINES)[number];

/** The argument passed to a test's service factory. */
export interface FactoryContext {
  readonly id: string;
  readonly term: Term;
  readonly sim: Simulation;
}

/** Three nodes in virtual time, each with the same service; `n1` leads first. */
export function simulateService<M extends object>(
  engine: EngineName,
  open: (place: FactoryContext) => M | Promise<M>,
  options: { readonly idempotent?: readonly (keyof M & string)[] } & Partial<SimulateOptions> = {},
) {
  const { idempotent = [], ...others } = options;
  const services = new Map<string, Service<M>>();
  const sim = simulate({
    engine,
    seed: 1,
    nodes: 3,
    jitter: false,
    started: (node, started) => {
      const serve = (term: Term) => open({ id: node.id, term, sim: started });
      services.set(node.id, service(node, 'db', serve, { idempotent }));
    },
    ...others,
  });
  return { sim, db: (id: string) => services.get(id) as Service<M> };
}

/** Tracks a promise: `pending`, then its value or its error's code or name. */
export function watch(promise: Promise<unknown>): () => unknown {
  let outcome: unknown = 'pending';
  promise.then(
    (value) => {
      outcome = value;
    },
    (error) => {
      outcome = error?.code ?? error?.name ?? error;
    },
  );
  return () => outcome;
}

/** Runs the simulation until a promise settles, and returns its value or its error. */
export async function settle(sim: Simulation, promise: Promise<unknown>): Promise<unknown> {
  const outcome = watch(promise);
  await sim.runUntil(() => outcome() !== 'pending');
  return promise.catch((error: unknown) => error);
}

/** The codes of the faults that a node has emitted. */
export function faultsOf(sim: Simulation, id: string): unknown[] {
  return sim.node(id).events.flatMap(({ type, code }) => (type === 'fault' ? [code] : []));
}

export type SentPacket = Omit<Packet, 'messages'> & { messages: Message[] };

/**
 * Records the packets that a node sends. `rewrite` may replace a packet, or drop it by returning
 * `null`.
 */
export function intercept(
  sim: Simulation,
  id: string,
  rewrite: (packet: SentPacket, to: string | null) => unknown = (packet) => packet,
): SentPacket[] {
  const { engine } = sim.node(id);
  const { codec } = engine;
  const send = engine.send.bind(engine);
  const packets: SentPacket[] = [];
  engine.send = (message) => {
    const packet = (codec?.decode(message.data as Uint8Array) ?? message.data) as SentPacket;
    packets.push(packet);
    const data = rewrite(packet, message.to);
    return data === null ? 'sent' : send({ ...message, data: codec?.encode(data, '') ?? data });
  };
  return packets;
}
