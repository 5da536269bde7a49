import { expect, test } from 'vitest';
import type { Simulation } from '../../src/testing/index.ts';
import { drive, room } from './room.ts';

/** Makes a node's messages queue behind one another on its uplink. */
function limitUplink(sim: Simulation, id: string, bytesPerMs: number): void {
  const { engine } = sim.node(id);
  const send = engine.send.bind(engine);
  let idleAt = 0;
  engine.send = (outgoing) => {
    idleAt = Math.max(idleAt, sim.now) + (outgoing.data as Uint8Array).length / bytesPerMs;
    void sim.sleep(idleAt - sim.now).then(() => send(outgoing));
    return 'sent';
  };
}

test('retransmissions of a large input do not clog a 1 Mbit/s link', async () => {
  const { sim, list, followers } = await room('devices', { nodes: 2 });
  for (const id of sim.ids) limitUplink(sim, id, 125);
  const { add } = list(followers[0]).actions;
  expect(await drive(sim, add('x'.repeat(900_000)))).toBe(1);
  expect(await drive(sim, add('small'), 1000)).toBe(2);
});
