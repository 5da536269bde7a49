import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { roomIdOf } from '../../src/index.ts';
import { closing } from '../../src/protocol/closing.ts';
import { type Instance, type Person, Simulation } from './simulation.ts';

const ROOMS = Array.from({ length: 60 }, (_, index) => roomIdOf(`${index}`));

/** Sets up two instances, with a client on one in a room that the other owns. */
function apart() {
  const simulation = new Simulation(2);
  const [home, owner] = simulation.instances as [Instance, Instance];
  const people = ROOMS.map((room) => simulation.enter(room, home));
  const person = people.find(({ room }) => simulation.ownersOf(room)[0] === owner) as Person;
  for (const other of people) if (other !== person) simulation.leave(other);
  return { simulation, home, owner, room: person.room, person };
}

test("S5: room ownership is consistent and balanced, and only a departing instance's rooms move", () => {
  const simulation = new Simulation(3);
  const people = ROOMS.map((room) => simulation.enter(room));
  const rooms = simulation.instances.map((instance) => instance.hub.metrics().rooms);
  expect(Math.min(...rooms)).toBeGreaterThan(8);
  expect(simulation.mistakes).toEqual([]);
  const [gone] = simulation.instances as [Instance];
  const moved = people.filter(({ room }) => simulation.ownersOf(room)[0] === gone);
  const connected = new Set([...gone.sockets].map(({ person }) => person));
  simulation.kill(gone);
  simulation.pass(8);
  for (const person of people)
    if (!connected.has(person)) expect(person.closed).toEqual(moved.includes(person) ? [1012] : []);
});

test('S5: a lost message causes one reconnect, and only for clients on that link', () => {
  const { simulation, owner, room, person } = apart();
  const neighbour = simulation.enter(room, owner);
  simulation.broker.copies = [0];
  simulation.enter(room, owner);
  expect(simulation.mistakes).toHaveLength(1);
  simulation.pass(8);
  expect(simulation.mistakes).toEqual([]);
  expect(person.closed).toEqual([1012]);
  expect(neighbour.closed).toEqual([]);
});

test('S3: deduplicates broker messages', () => {
  const { simulation, home, owner, room, person } = apart();
  const neighbour = simulation.enter(room, owner);
  simulation.broker.copies = Array(20).fill(2);
  for (const data of ['1', '2', '3'])
    home.send(person, { type: 'signal', to: neighbour.peer, data });
  simulation.broker.deliver();
  simulation.pass(8);
  expect(neighbour.signals).toEqual(['1', '2', '3']);
  expect(person.closed).toEqual([]);
});

test('S11: reports a dropped signal to its sender on another instance', () => {
  const { simulation, owner, room, person } = apart();
  const neighbour = simulation.enter(room, owner);
  person.isSlow = true;
  owner.send(neighbour, { type: 'signal', to: person.peer, data: 'offer', ref: 'r' });
  simulation.broker.deliver();
  const refusal = { type: 'error', code: 'rate_limited', ref: 'r', retryMs: 1_000 };
  expect(neighbour.errors).toEqual([refusal]);
  expect([person.signals, person.closed]).toEqual([[], []]);
});

test('S11: sheds signals when the broker is backed up, and notifies their senders', () => {
  const { simulation, home, owner, room, person } = apart();
  const lengthOf = (flood: () => void): number => {
    simulation.broker.published.length = 0;
    flood();
    return simulation.broker.published.reduce((sum, { text }) => sum + text.length, 0);
  };
  const signal = { type: 'signal', to: person.peer, data: 'x'.repeat(12_000), ref: 'r' };
  const guests = Array.from({ length: 20 }, () => simulation.enter(room, home));
  const hosts = Array.from({ length: 20 }, () => simulation.enter(room, owner));
  for (const [instance, senders] of [
    [home, guests],
    [owner, hosts],
  ] as const) {
    const length = lengthOf(() => {
      for (const sender of senders) for (let i = 0; i < 80; i += 1) instance.send(sender, signal);
    });
    expect(length).toBeLessThan(9 * 1024 * 1024);
    const refusal = { type: 'error', code: 'rate_limited', ref: 'r', retryMs: 1_000 };
    expect(senders.at(-1)?.errors.at(-1)).toEqual(refusal);
  }
});

test('S10: a flood is cut off while the room has no owner yet', () => {
  const simulation = new Simulation(0);
  const starting = simulation.add();
  const person = simulation.enter(roomIdOf('flood'), starting);
  expect(person.peer).toBeUndefined();

  for (let i = 0; i < 2000 && person.socket; i += 1) starting.send(person, 0);
  expect(person.closed).toEqual([4429]);
});

test("S29: a room's owner logs why another instance closed a socket", () => {
  const { simulation, home, owner, person } = apart();
  const { peer, socket } = person;
  owner.log.length = 0;
  if (socket)
    home.apply(home.hub.refuse(socket, { ...closing('slow reader'), now: simulation.now }));
  simulation.broker.deliver();
  const [event] = owner.log;
  expect({ ...event }).toEqual({ type: 'refused', peer, ...closing('slow reader') });
});

test("S6: a crashed instance's members are away after four heartbeats, despite late messages", () => {
  const { simulation, home, owner, room, person } = apart();
  const neighbour = simulation.enter(room, owner);
  const { peer } = person;
  simulation.people.splice(0, 1);
  simulation.pass(1);
  const sent = simulation.broker.published.filter(({ text }) =>
    text.includes(`"from":"${home.id}"`),
  );
  simulation.kill(home);
  for (let i = 0; i < 40; i += 1) {
    // Replay the crashed instance's last message first, and later all of its messages.
    for (const { channel, text } of i < 4 ? sent.slice(-1) : sent)
      simulation.broker.publish(channel, text);
    simulation.pass(1);
    if (i === 3) expect(neighbour.view.peers.get(String(peer))).toMatchObject({ away: true });
    if (i >= 3) expect(neighbour.present).toEqual([]);
  }
  expect(neighbour.view.peers.size).toBe(0);
  expect(neighbour.closed).toEqual([]);
});

test('S6: ignores messages sent before a link reset', () => {
  const { simulation, home, owner, room } = apart();
  simulation.pass(1);
  const before = owner.hub.metrics();
  const { channel, text } =
    simulation.broker.published.findLast((each) => /"closed"/.test(each.text)) ?? {};
  const { generation, number } = JSON.parse(text ?? '');
  const open = { type: 'open', from: home.id, socket: 1_000, room, address: 'here' };
  const next = { ...open, generation: generation - 1, number: number + 1 };
  simulation.broker.publish(channel ?? '', JSON.stringify(next));
  simulation.pass(1);
  expect(owner.hub.metrics()).toEqual(before);
  simulation.broker.publish(channel ?? '', JSON.stringify({ ...next, generation }));
  simulation.broker.deliver();
  expect(owner.hub.metrics().sockets).toBe(before.sockets + 1);
});

test('S13: during a backplane outage, an instance keeps serving and reports it once per minute', () => {
  const { simulation, owner, home, room, person } = apart();
  const neighbour = simulation.enter(room, owner);
  simulation.broker.isDown = true;
  simulation.pass(50);
  expect(home.hub.problem).toBe('the backplane has been silent for 50 s, so rooms are not shared');
  expect(neighbour.closed).toEqual([]);
  expect(home.errors).toHaveLength(1);
  const friend = simulation.enter(room, owner);
  expect(friend.present).toContain(neighbour.peer);
  simulation.broker.isDown = false;
  simulation.pass(8);
  expect(home.hub.problem).toBeUndefined();
  expect(simulation.mistakes).toEqual([]);
  expect(person.socket).toBeDefined();
});

test('S13: resubscribes when the broker silently loses its subscriptions', () => {
  const { simulation, home } = apart();
  simulation.broker.cut(home.name);
  simulation.pass(5);
  expect(home.hub.problem).toMatch(/^the backplane has been silent/);
  simulation.pass(14);
  expect(home.hub.problem).toBeUndefined();
  expect(simulation.mistakes).toEqual([]);
});

test('S16: when an instance is shut down, the others take over its rooms within a second', () => {
  const { simulation, owner, room } = apart();
  const friends = [simulation.enter(room, owner), simulation.enter(room)];
  simulation.close(owner);
  simulation.pass(2);
  expect(simulation.mistakes).toEqual([]);
  expect(friends[0]?.closed).toEqual([1012]);
});

test('S5: a starting instance holds its clients until it has discovered the others', () => {
  const { simulation, room, person } = apart();
  const late = simulation.add();
  const newcomer = simulation.enter(room, late);
  expect(late.hub.problem).toBe('starting: listening for other instances');
  expect(newcomer.peer).toBeUndefined();
  simulation.pass(4);
  expect(late.hub.problem).toBeUndefined();
  expect(simulation.mistakes).toEqual([]);
  expect(newcomer.closed).toEqual([]);
  expect(person.present).toEqual([newcomer.peer]);
});

const TYPES = 'beat leave remove open message closed verdict unsent send close'.split(' ');

test('S8, S10: garbage on the backplane is reported once and disconnects no one', async () => {
  const { simulation, home, owner, room } = apart();
  simulation.enter(room, owner);
  const channels = [...new Set(simulation.broker.published.map(({ channel }) => channel))];
  const almost = fc.record({
    type: fc.constantFrom(...TYPES),
    who: fc.constantFrom({}, { user: undefined }, null),
    from: fc.oneof(fc.constant('__proto__'), fc.constant('outsider'), fc.anything()),
    links: fc.anything(),
    number: fc.oneof(fc.nat(), fc.anything()),
    generation: fc.oneof(fc.nat(), fc.anything()),
    socket: fc.oneof(fc.nat(), fc.anything()),
  });
  const text = fc.oneof(
    fc.string(),
    fc.json(),
    almost.map((value) => String(JSON.stringify(value))),
  );
  await fc.assert(
    fc.property(fc.constantFrom(...channels), text, (channel, garbage) => {
      simulation.broker.publish(channel, garbage);
      simulation.broker.deliver();
    }),
    { numRuns: 2_000 },
  );
  simulation.pass(5);
  expect(simulation.mistakes).toEqual([]);
  expect(simulation.people.flatMap(({ closed }) => closed)).toEqual([]);
  for (const { errors } of [home, owner])
    expect(errors.map(String)).toEqual([
      expect.stringMatching(
        /^Error: expected a message .* in namespace tests, got an unrecognized message of/,
      ),
    ]);
});

test('S10: tracks up to 128 other instances and reports any more', () => {
  const { simulation, home } = apart();
  const beat = { type: 'beat', number: 1, links: [] };
  const [channel = ''] = simulation.broker.published.map((each) => each.channel);
  for (let i = 0; i < 200; i += 1)
    simulation.broker.publish(channel, JSON.stringify({ ...beat, from: `outsider ${i}` }));
  simulation.broker.deliver();
  expect(String(home.errors)).toBe('Error: more than 128 other instances');
  simulation.pass(4);
  expect(simulation.mistakes).toEqual([]);
});

test('S28: a removal that the broker loses is repeated', async () => {
  const { simulation, home, room, person } = apart();
  simulation.broker.isDown = true;
  const removed = home.hub.removeElsewhere({ room });
  simulation.broker.isDown = false;
  simulation.pass(1);
  await removed;
  expect(person.closed).toEqual([4401]);
});

test('S28: a removal rejects while the broker is down', async () => {
  const { simulation, home, room } = apart();
  simulation.broker.isDown = true;
  simulation.pass(100);
  const removed = home.hub.removeElsewhere({ room });
  simulation.pass(6);
  await expect(removed).rejects.toThrow('remove() timed out after 5 s: the backplane');
});

test('S28: a removal rejects while an instance is missing, until it is presumed dead', async () => {
  const { simulation, home, owner, room } = apart();
  simulation.kill(owner);
  simulation.pass(30);
  const early = home.hub.removeElsewhere({ room });
  simulation.pass(40);
  await expect(early).rejects.toThrow('1 of the instances did not confirm');
  const late = home.hub.removeElsewhere({ room });
  simulation.broker.deliver();
  await late;
});

test('S28: a removal rejects when its server closes', async () => {
  const { simulation, home, room } = apart();
  const removed = home.hub.removeElsewhere({ room });
  simulation.close(home);
  await expect(removed).rejects.toThrow('this server has closed');
  await expect(home.hub.removeElsewhere({ room })).rejects.toThrow('this server has closed');
});

test('S13d: only the instance that nobody hears is unready, until it is heard again', () => {
  const { simulation, home, owner } = apart();
  simulation.broker.muted.add(home.name);
  simulation.pass(40);
  expect([home.hub.problem, owner.hub.problem]).toEqual([
    expect.stringContaining('does not hear this one'),
    undefined,
  ]);
  expect([home.errors.length, owner.errors.length]).toEqual([1, 0]);

  simulation.broker.muted.clear();
  simulation.pass(3);
  expect([home.hub.problem, home.hub.instances]).toEqual([undefined, 2]);
});

test('S13d: an instance that hears nothing does not make the others unready', () => {
  const { simulation, home, owner } = apart();
  simulation.broker.deaf.add(home.name);
  simulation.pass(40);
  expect(home.hub.problem).toContain('silent');
  expect([owner.hub.problem, owner.errors]).toEqual([undefined, []]);
});
