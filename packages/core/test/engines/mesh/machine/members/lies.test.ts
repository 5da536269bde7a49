// A member sends well-formed but false records. They must not override what other members say about
// themselves, and the cluster must recover soon after the liar leaves.
import { describe, expect, it } from 'vitest';
import type { Member } from '../../../../../src/base/member.ts';
import type { MemberRecord } from '../../../../../src/engines/mesh/machine/wire/record.ts';
import { deliver, hello, paired, record } from '../bench.ts';
import { instancesOf, linkedTrio, MachineNetwork } from '../machine-network.ts';

const TRIO = ['a-1', 'b-1', 'c-1'];
const ROW = [...TRIO, 'd-1'];

/** Three members, plus a liar linked only to `b-1`. */
function trioWithLiar(self: Partial<MemberRecord> = {}): MachineNetwork {
  const network = linkedTrio();
  network.addLiar(record({ id: 'h', instance: 'h-1', birth: 5, startedAt: 5000, ...self }), 'b-1');
  network.run(1000);
  return network;
}

/** Disconnects the liar and runs for two minutes. */
function pass(network: MachineNetwork): void {
  network.removeLiar('h-1', 'b-1');
  network.run(120_000);
}

/** Asserts that all members follow `a-1` in one stable epoch. */
function expectStableUnderA(network: MachineNetwork): void {
  const epochs = () => TRIO.map((instance) => network.at(instance).epoch);
  const leaders = TRIO.map((instance) => network.at(instance).leader?.instance);
  const before = epochs();
  expect(leaders).toEqual(['a-1', 'a-1', 'a-1']);
  expect(new Set(before).size).toBe(1);
  network.run(30_000);
  expect(epochs()).toEqual(before);
}

describe('lies about others', () => {
  it('M3: a huge incarnation forged for the leader has no effect', () => {
    const network = trioWithLiar();
    const of = { id: 'a', instance: 'a-1', startedAt: 0, candidate: false, incarnation: 2 ** 31 };
    network.deliver('h-1', 'b-1', { type: 'records', records: [record(of)] });
    pass(network);
    expectStableUnderA(network);
  });

  it('M7: a leave reported by a third party does not evict a reachable member', () => {
    const network = trioWithLiar();
    const left = record({ id: 'c', instance: 'c-1', startedAt: 3000, status: 'left' });
    network.deliver('h-1', 'b-1', { type: 'records', records: [left] });
    pass(network);
    expect(instancesOf(network.at('a-1'))).toContain('c-1');
  });

  it('M7: a leave forged on a second link does not evict a reachable member', () => {
    const network = linkedTrio();
    const self = record({ id: 'c', instance: 'c-1', startedAt: 3000, incarnation: 2 });
    network.at('b-1').linkUp('second link', network.now);
    network.deliver('second link', 'b-1', hello({ self, records: [] }));
    const left = { ...self, incarnation: 3, status: 'left' } as const;
    network.deliver('second link', 'b-1', { type: 'records', records: [left] });
    network.run(5000);
    for (const instance of TRIO) expect(instancesOf(network.at(instance))).toContain('c-1');
    expect(network.at('c-1').state).toBe('joined');
  });

  it('M7: a member with two links has left once both have closed', () => {
    const network = linkedTrio();
    const self = record({ id: 'd', instance: 'd-1', birth: 5, startedAt: 5000 });
    const b = network.at('b-1');
    network.addLiar(self, 'b-1');
    b.input(network.now, (it) => it.linkUp('second link'));
    network.deliver('second link', 'b-1', hello({ self, records: [] }));
    const left = { ...self, status: 'left' } as const;
    network.deliver('second link', 'b-1', { type: 'records', records: [left] });
    b.input(network.now, (it) => it.linkDown('second link', 'closed'));
    expect(instancesOf(b)).toContain('d-1');
    network.removeLiar('d-1', 'b-1');
    expect(instancesOf(b)).toEqual(TRIO);
  });

  it('E3: the cluster converges after a high epoch is forged for the leader', () => {
    const network = trioWithLiar();
    const of = { id: 'a', instance: 'a-1', startedAt: 1000, incarnation: 9, claimed: 9 };
    network.deliver('h-1', 'b-1', { type: 'records', records: [record(of)] });
    pass(network);
    expectStableUnderA(network);
  });

  it('M3: a third-party report that the leader stepped down has no effect', () => {
    const network = trioWithLiar();
    const of = { id: 'a', instance: 'a-1', startedAt: 1000, incarnation: 9, yielded: 1 };
    network.deliver('h-1', 'b-1', { type: 'records', records: [record(of)] });
    pass(network);
    expectStableUnderA(network);
    expect(network.at('b-1').epoch).toBe(1);
  });
});

describe('lies about departures', () => {
  it('M7: ignores acknowledgments that precede the leave', () => {
    const network = linkedTrio();
    const left = record({ id: 'a', instance: 'a-1', startedAt: 1000, status: 'left' });
    for (const from of ['b-1', 'c-1'])
      network.deliver(from, 'a-1', { type: 'records', records: [left] });
    network.at('a-1').input(network.now, (it) => it.leave());
    expect(network.at('a-1').state).toBe('joined');
  });

  it('M8: a former leader is not revived after its tombstone is dropped', () => {
    const network = linkedTrio();
    const b = network.at('b-1');
    for (const instance of ['b-1', 'c-1'])
      network.at(instance).input(network.now, (it) => it.election.setIneligible('unwilling', true));
    network.at('a-1').input(network.now, (it) => it.leave());
    network.run(2000);
    for (let at = 0; at < 1100; at += 100) {
      const dead = Array.from({ length: 100 }, (_, n) => `dead-${at + n}`);
      const records = dead.map((id) => record({ id, instance: id, status: 'dead' }));
      network.deliver('c-1', 'b-1', { type: 'records', records });
    }
    b.input(network.now, (it) => it.linkDown('a-1', 'closed'));
    const newcomer = network.add('d', 'd-1', 9000);
    network.link('d-1', 'b-1');
    network.run(100);
    expect(instancesOf(newcomer)).not.toContain('a-1');
    network.run(5000);
    expect([b.leader?.instance, b.epoch]).toEqual(['d-1', 2]);
  });
});

describe('lies about others in a large cluster', () => {
  it('M7: a leave reported by a third party does not evict an unwatched member', () => {
    const network = new MachineNetwork();
    const instances = Array.from({ length: 20 }, (_, at) => `m${10 + at}-1`);
    for (const [at, instance] of instances.entries()) {
      network.add(instance.slice(0, 3), instance, 1000 * (at + 1));
      network.link(instance, ...instances.slice(0, at));
    }
    network.run(20_000);
    const of = { id: 'm21', instance: 'm21-1', startedAt: 12_000, incarnation: 2 };
    const left = record({ ...of, status: 'left' });
    // m11 and m21 do not watch each other, so they ping only every few seconds (M13).
    for (let count = 0; count < 20; count++) {
      network.deliver('m13-1', 'm11-1', { type: 'records', records: [left] });
      network.run(500);
    }
    for (const instance of instances) expect(instancesOf(network.at(instance))).toEqual(instances);
  });
});

describe('lies about members without a direct link', () => {
  /** A chain of `a-1` (the leader), `b-1`, `c-1`, `d-1` and a liar. */
  function rowWithLiar(): MachineNetwork {
    const network = new MachineNetwork();
    for (const [at, instance] of ROW.entries())
      network.add(instance.slice(0, 1), instance, 1000 * (at + 1));
    for (const [at, instance] of ROW.slice(1).entries()) network.link(instance, ROW[at] as string);
    network.run(12_000);
    network.addLiar(record({ id: 'h', instance: 'h-1', birth: 5, startedAt: 5000 }), 'd-1');
    network.run(1000);
    return network;
  }

  /** Sends a forged record, disconnects the liar, and expects convergence within two minutes. */
  function expectForgotten(of: Partial<MemberRecord>): void {
    const network = rowWithLiar();
    network.deliver('h-1', 'd-1', {
      type: 'records',
      records: [record({ incarnation: 9, ...of })],
    });
    network.run(100);
    network.removeLiar('h-1', 'd-1');
    network.run(120_000);
    const views = ROW.map((instance) => {
      const { leader, epoch, members } = network.at(instance);
      return { leader: leader?.instance, epoch, count: members.length };
    });
    expect(views).toEqual(ROW.map(() => ({ ...views[0], leader: 'a-1', count: 4 })));
  }

  it('E3: the cluster converges after a high epoch is forged for the leader', () => {
    expectForgotten({ id: 'a', instance: 'a-1', startedAt: 1000, claimed: 9 });
  });

  it('E3: the cluster converges after a high epoch is forged for a follower', () => {
    for (const [id, startedAt] of [['b', 2000] as const, ['c', 3000] as const])
      expectForgotten({ id, instance: `${id}-1`, startedAt, claimed: 9 });
  });

  it('M3: the leader refutes a report that it stepped down', () => {
    expectForgotten({ id: 'a', instance: 'a-1', startedAt: 1000, claimed: 1, yielded: 9 });
  });

  it('M3: the leader also refutes one that has its current incarnation', () => {
    const { incarnation } = rowWithLiar().at('a-1').leader as Member;
    const forged = { id: 'a', instance: 'a-1', startedAt: 1000, claimed: 1, yielded: 9 };
    // The higher birth makes it the greater of the two records.
    expectForgotten({ ...forged, incarnation, birth: 50 });
  });

  it('M1: a member stays connected when its only neighbor is reported replaced', () => {
    expectForgotten({ id: 'c', instance: 'c-1', startedAt: 3000, status: 'replaced' });
  });
});

it('E4, E6: a third-party report that a rival stepped down does not make it the leader', () => {
  const machine = paired();
  for (const now of [1000, 2000, 3000]) {
    deliver(machine, 'link', hello(), now);
  }
  const rival = record({ id: 'z', instance: 'z-1', startedAt: 3000, claimed: machine.epoch });
  machine.input(3000, (it) => it.election.resign());
  machine.input(3000, (it) => it.linkUp('z'));
  deliver(machine, 'z', hello({ self: rival }), 3000);
  deliver(
    machine,
    'link',
    { type: 'records', records: [{ ...rival, incarnation: 2, yielded: 1 }] },
    3000,
  );
  expect(machine).toMatchObject({ epoch: 1, leader: null });
});

describe('lies about oneself', () => {
  it('M1: a member cannot displace another by switching to its id', () => {
    const network = trioWithLiar();
    const self = record({ id: 'a', instance: 'h-1', birth: 5, startedAt: 5000, incarnation: 2 });
    network.deliver('h-1', 'b-1', { type: 'records', records: [self] });
    network.run(1000);
    expect(network.at('b-1').members.map(({ id }) => id)).toEqual(['a', 'b', 'c', 'h']);
    pass(network);
    expectStableUnderA(network);
  });

  it('M11: the largest encodable birth does not block newcomers', () => {
    const network = trioWithLiar({ birth: Number.MAX_SAFE_INTEGER });
    network.add('d', 'd-1', 9000);
    network.link('d-1', ...TRIO);
    network.run(130_000);
    expect(instancesOf(network.at('a-1'))).toContain('d-1');
  });

  it('M11: a rejection from a single peer does not fail a node', () => {
    const network = trioWithLiar();
    const replaced = record({ id: 'b', instance: 'b-1', startedAt: 2000, status: 'replaced' });
    network.deliver('h-1', 'b-1', { type: 'records', records: [replaced] });
    pass(network);
    expect(network.at('b-1').state).toBe('joined');
  });
});
