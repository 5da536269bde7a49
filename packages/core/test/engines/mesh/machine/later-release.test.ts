// A member of a later release adds types and fields to its messages, and works beside this one.
import { describe, expect, it } from 'vitest';
import { driverOf, idOf } from '../../../../../../test-support/simulated-links.ts';
import { decode, encode, type Message } from '../../../../src/engines/mesh/machine/wire/message.ts';
import type { MemberRecord } from '../../../../src/engines/mesh/machine/wire/record.ts';
import { quorum } from '../../../../src/engines/mesh/quorum.ts';
import { type SimulateOptions, simulate } from '../../../../src/testing/simulator/simulate.ts';
import { deliver, events, paired, record, view } from './bench.ts';

const EXTRA = '{"mood":"good"}';
const withTail = (bytes: Uint8Array) => Uint8Array.of(...bytes, 7, 7);
/** Keeps the version byte. */
const withUnknownType = (bytes: Uint8Array) => bytes.slice().fill(200, 1, 2);

function mapRecords(message: Message, map: (record: MemberRecord) => MemberRecord): Message {
  if (message.type === 'records') return { ...message, records: message.records.map(map) };
  if (message.type !== 'hello') return message;
  return { ...message, self: map(message.self), records: message.records.map(map) };
}

/** What a later release on `n1` would send in place of one message. */
function grow(bytes: Uint8Array): Uint8Array[] {
  const addExtra = (each: MemberRecord) => (each.id === 'n1' ? { ...each, extra: EXTRA } : each);
  const message = mapRecords(decode(bytes), addExtra);
  const messages =
    message.type === 'ballot'
      ? [withUnknownType, withTail].map((edit) => ({ ...message, payload: edit(message.payload) }))
      : [message];
  return [withUnknownType(bytes), ...messages.map((each) => withTail(encode(each)))];
}

/** `n1` really runs this release, so it would refute its own record if that came back grown. */
const shrink = (bytes: Uint8Array) =>
  encode(mapRecords(decode(bytes), ({ extra: _extra, ...known }) => known));

/** Elects a leader, hands over to each node in turn, and returns every node's events. */
async function story(options: Partial<SimulateOptions>, hasLaterRelease: boolean) {
  const sim = simulate({
    seed: 1,
    ...options,
    started: (node) => {
      if (!hasLaterRelease) return;
      const { machine } = driverOf(node);
      const receive = machine.receive.bind(machine);
      machine.receive = (peer, bytes) => {
        if (node.id === 'n1') receive(peer, shrink(bytes));
        else for (const each of idOf(peer) === 'n1' ? grow(bytes) : [bytes]) receive(peer, each);
      };
    },
  });
  const leaders = () => sim.ids.map((id) => sim.node(id).leadership.current?.id);
  await sim.run(10_000);

  for (const id of ['n2', 'n1', 'n2']) {
    const [leader = ''] = leaders();
    if (leader !== id) void sim.node(leader).leadership.transfer(id);
    await sim.run(5000);
    expect(leaders()).toEqual(sim.ids.map(() => id));
  }
  return sim.ids.map((id) => sim.node(id).events);
}

describe('a member of a later release', () => {
  it.each([
    ['a pair', { nodes: 2 }],
    ['a group', { nodes: 4 }],
    [
      'a quorum that needs its vote',
      { nodes: 2, election: () => quorum({ voters: ['n1', 'n2'] }) },
    ],
  ])('M11c: changes no event in %s', async (_, options) => {
    expect(await story(options, true)).toEqual(await story(options, false));
  });

  it('M11c: has a type skipped without an event or a reply, also inside a relay', () => {
    const machine = paired();
    const before = view(machine);
    const payload = withUnknownType(encode({ type: 'transfer', epoch: 1 }));
    const route = { origin: record().instance, target: 'me-1', sequence: 1, hops: 8 };
    machine.input(210, (it) => it.receive('link', payload));
    deliver(machine, 'link', { type: 'relay', ...route, payload }, 210);
    expect([view(machine), machine.drain()]).toEqual([before, []]);
  });

  it("M11d: has its record's extra passed on, and kept from the application", () => {
    const machine = paired();
    const far = record({ id: 'far', instance: 'far', extra: EXTRA });
    deliver(machine, 'link', { type: 'records', records: [far] }, 210);
    expect(JSON.stringify([events(machine.drain()), machine.members])).not.toContain('mood');

    machine.input(220, (it) => it.linkUp('newcomer'));
    machine.advance(220);
    const sent = machine
      .drain()
      .flatMap((each) => (each.type === 'send' ? decode(each.bytes) : []));
    expect(sent.flatMap((each) => (each.type === 'hello' ? each.records : []))).toContainEqual(far);
  });
});
