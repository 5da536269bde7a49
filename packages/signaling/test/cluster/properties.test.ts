import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { roomIdOf } from '../../src/index.ts';
import { Simulation } from './simulation.ts';

const who = fc.nat({ max: 9 });
const seconds = fc.integer({ min: 1, max: 12 });
const ROOMS = ['one', 'two', 'three', 'four'].map(roomIdOf);
const room = fc.constantFrom(...ROOMS);

/** How many times the broker delivers each upcoming message. */
const copies = fc.array(fc.constantFrom(1, 1, 1, 0, 2), { maxLength: 12 });

const fault = fc.oneof(
  fc.record({ type: fc.constant('enter' as const), room, copies }),
  fc.record({ type: fc.constant('wait' as const), seconds }),
  fc.record({ type: fc.constant('kill' as const), who }),
  fc.record({ type: fc.constant('close' as const), who }),
  fc.record({ type: fc.constant('add' as const) }),
  fc.record({ type: fc.constant('pause' as const), who, seconds }),
  fc.record({ type: fc.constant('outage' as const), seconds }),
);

type Fault = typeof fault extends fc.Arbitrary<infer Value> ? Value : never;

function play(simulation: Simulation, event: Fault): void {
  const { broker, instances } = simulation;
  if (event.type === 'enter') {
    broker.copies = event.copies;
    simulation.enter(event.room);
    broker.copies = [];
  } else if (event.type === 'wait') simulation.pass(event.seconds);
  else if (event.type === 'add') simulation.add();
  else if (event.type === 'outage') {
    broker.isDown = true;
    simulation.pass(event.seconds);
    broker.isDown = false;
  } else {
    const instance = instances[event.who % instances.length];
    if (instance === undefined || instances.length === 1) return;
    if (event.type === 'kill') simulation.kill(instance);
    else if (event.type === 'close') simulation.close(instance);
    else {
      broker.pause(instance.name);
      simulation.pass(event.seconds);
      broker.wake(instance.name);
    }
  }
}

test('S5: presence converges within 16 s after any sequence of faults', async () => {
  await fc.assert(
    fc.property(fc.array(fault, { maxLength: 20 }), (events) => {
      const simulation = new Simulation(3);
      for (const name of ROOMS) for (let i = 0; i < 3; i += 1) simulation.enter(name);
      for (const event of events) play(simulation, event);
      simulation.pass(16);
      expect(simulation.mistakes).toEqual([]);
    }),
    { numRuns: 100 },
  );
});
