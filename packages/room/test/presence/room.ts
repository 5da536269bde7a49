import { PRESENCE_CHANNEL, SERVER_ID } from '@doyen/core/internal';
import { simulate } from '@doyen/core/testing';
import { openPresence } from '../../src/presence/presence.ts';
import { range } from '../replicated/story.ts';

export type Value = { x: number; note?: unknown };

interface Options {
  /** The pages then have no links to each other. */
  readonly hasServer?: boolean;
  readonly isUsed?: boolean;
  /** Members that do not open presence. */
  readonly absent?: readonly string[];
  readonly latencyMs?: number;
}

/** Pages `n1`, `n2` and so on, 20 ms apart. `wire` records the presence messages that they send. */
export async function room(nodes: number, options: Options = {}) {
  const { hasServer = false, isUsed = true, absent = [], latencyMs = 20 } = options;
  const sim = simulate({ seed: 1, nodes: 0 });
  sim.net.latency([latencyMs, latencyMs]);
  const wire = { sent: [] as string[], bytes: [] as number[], isLost: false };
  const on = (id: string) => {
    const initial = isUsed && id !== SERVER_ID ? { x: 0 } : undefined;
    return openPresence<Value>(sim.node(id), initial, Promise.resolve(`user ${id}`));
  };
  /** Opens or reloads a page, or deploys the server. */
  const open = (id: string) => {
    const isNew = !sim.ids.includes(id);
    const { engine } = isNew ? sim.add(id) : sim.restart(id);
    for (const other of hasServer && isNew && id !== SERVER_ID ? sim.ids : [])
      if (other !== id && other !== SERVER_ID) sim.net.cut(id, other);
    const send = engine.send.bind(engine);
    engine.send = (message) => {
      if (message.channel !== PRESENCE_CHANNEL) return send(message);
      wire.sent.push(`${id}>${message.to}`);
      wire.bytes.push((message.data as Uint8Array).length);
      return wire.isLost ? 'sent' : send(message);
    };
    if (!absent.includes(id)) on(id);
  };
  const ids = range(nodes).map((at) => `n${at + 1}`);
  for (const id of hasServer ? [SERVER_ID, ...ids] : ids) open(id);
  await sim.run(8000);
  const seenBy = (id: string) => on(id).others.map((other) => `${other.id}:${other.value.x}`);
  const move = async (movers: readonly string[], ms: number, stepMs = 10) => {
    Object.assign(wire, { sent: [], bytes: [] });
    for (const _ of range(ms / stepMs)) {
      for (const id of movers) on(id).update({ x: sim.now });
      await sim.run(stepMs);
    }
  };
  const count = (route: string) => wire.sent.filter((each) => each === route).length;
  /** Sends text on the presence channel, like a modified client. */
  const inject = (from: string, to: string, text: string) => {
    const data = new TextEncoder().encode(text);
    sim.node(from).engine.send({ channel: PRESENCE_CHANNEL, to, instance: null, data, epoch: 0 });
  };
  /** A frame with the JSON `value` for the page `id`. */
  const frame = (id: string, value: string, version = 9) =>
    `{"type":"frame","updates":[["${sim.node(id).instance}",${version},"",${value}]],"except":[]}`;
  return { sim, ids, on, open, wire, count, seenBy, move, inject, frame };
}
