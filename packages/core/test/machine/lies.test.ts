// One member that keeps to the format and lies: what it says must bind nobody but itself, and what
// damage it does must be over soon after it has gone.
import { describe, expect, it } from 'vitest';
import type { MemberRecord } from '../../src/machine/wire/record.ts';
import { hello, paired, record, tell } from './bench.ts';
import { instancesOf, linkedTrio, MachineNetwork } from './machine-network.ts';

const TRIO = ['a-1', 'b-1', 'c-1'];
const ROW = [...TRIO, 'd-1'];

/** The trio, and a liar whom only `b-1` has a link to. */
function trioWithLiar(self: Partial<MemberRecord> = {}): MachineNetwork {
  const network = linkedTrio();
  network.addLiar(record({ id: 'h', instance: 'h-1', birth: 5, startedAt: 5000, ...self }), 'b-1');
  network.run(1000);
  return network;
}

/** The liar has said what it had to say, goes, and two minutes pass. */
function pass(network: MachineNetwork): void {
  network.removeLiar('h-1', 'b-1');
  network.run(120_000);
}

/** Everybody follows `a-1` at one epoch, which does not move any more. */
function expectPeaceUnderA(network: MachineNetwork): void {
  const epochs = () => TRIO.map((instance) => network.at(instance).epoch);
  const leaders = TRIO.map((instance) => network.at(instance).leader?.instance);
  const before = epochs();
  expect(leaders).toEqual(['a-1', 'a-1', 'a-1']);
  expect(new Set(before).size).toBe(1);
  network.run(30_000);
  expect(epochs()).toEqual(before);
}

describe('lies about others', () => {
  it('M3: an absurd incarnation told of the leader changes nobody’s view of it', () => {
    const network = trioWithLiar();
    const of = { id: 'a', instance: 'a-1', startedAt: 0, candidate: false, incarnation: 2 ** 31 };
    network.tell('h-1', 'b-1', { type: 'records', records: [record(of)] });
    pass(network);
    expectPeaceUnderA(network);
  });

  it('M7: a leave that a third party tells of does not evict who is heard', () => {
    const network = trioWithLiar();
    const left = record({ id: 'c', instance: 'c-1', startedAt: 3000, status: 'left' });
    network.tell('h-1', 'b-1', { type: 'records', records: [left] });
    pass(network);
    expect(instancesOf(network.at('a-1'))).toContain('c-1');
  });

  it('M7: a leave over a second link in the name of a member does not evict who is heard', () => {
    const network = linkedTrio();
    const self = record({ id: 'c', instance: 'c-1', startedAt: 3000, incarnation: 2 });
    network.at('b-1').linkUp('second link', network.now);
    network.tell('second link', 'b-1', hello({ self, records: [] }));
    const left = { ...self, incarnation: 3, status: 'left' } as const;
    network.tell('second link', 'b-1', { type: 'records', records: [left] });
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
    network.tell('second link', 'b-1', hello({ self, records: [] }));
    const left = { ...self, status: 'left' } as const;
    network.tell('second link', 'b-1', { type: 'records', records: [left] });
    b.input(network.now, (it) => it.linkDown('second link', 'closed'));
    expect(instancesOf(b)).toContain('d-1');
    network.removeLiar('d-1', 'b-1');
    expect(instancesOf(b)).toEqual(TRIO);
  });

  it('E3: a claim of a far epoch in the name of the leader leaves one leader and one epoch', () => {
    const network = trioWithLiar();
    const of = { id: 'a', instance: 'a-1', startedAt: 1000, incarnation: 9, claimed: 9 };
    network.tell('h-1', 'b-1', { type: 'records', records: [record(of)] });
    pass(network);
    expectPeaceUnderA(network);
  });

  it('M3: that the leader has given up, told by a third party, changes nothing', () => {
    const network = trioWithLiar();
    const of = { id: 'a', instance: 'a-1', startedAt: 1000, incarnation: 9, yielded: 1 };
    network.tell('h-1', 'b-1', { type: 'records', records: [record(of)] });
    pass(network);
    expectPeaceUnderA(network);
    expect(network.at('b-1').epoch).toBe(1);
  });
});

describe('lies about what is over', () => {
  it('M7: acknowledgements that come before the leave do not count', () => {
    const network = linkedTrio();
    const left = record({ id: 'a', instance: 'a-1', startedAt: 1000, status: 'left' });
    for (const from of ['b-1', 'c-1'])
      network.tell(from, 'a-1', { type: 'records', records: [left] });
    network.at('a-1').input(network.now, (it) => it.leave());
    expect(network.at('a-1').state).toBe('joined');
  });

  it('M8: a leader that a thousand others have died after does not come back to life', () => {
    const network = linkedTrio();
    const b = network.at('b-1');
    for (const instance of ['b-1', 'c-1'])
      network.at(instance).input(network.now, (it) => it.election.setIneligible('unwilling', true));
    network.at('a-1').input(network.now, (it) => it.leave());
    network.run(2000);
    for (let at = 0; at < 1100; at += 100) {
      const dead = Array.from({ length: 100 }, (_, n) => `dead-${at + n}`);
      const records = dead.map((id) => record({ id, instance: id, status: 'dead' }));
      network.tell('c-1', 'b-1', { type: 'records', records });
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
  it('M7: a leave that a third party tells of does not evict who is seldom asked', () => {
    const network = new MachineNetwork();
    const instances = Array.from({ length: 20 }, (_, at) => `m${10 + at}-1`);
    for (const [at, instance] of instances.entries()) {
      network.add(instance.slice(0, 3), instance, 1000 * (at + 1));
      network.link(instance, ...instances.slice(0, at));
    }
    network.run(20_000);
    const of = { id: 'm21', instance: 'm21-1', startedAt: 12_000, incarnation: 2 };
    const left = record({ ...of, status: 'left' });
    // m11 and m21 do not watch each other, so they speak every few seconds (M13).
    for (let count = 0; count < 20; count++) {
      network.tell('m13-1', 'm11-1', { type: 'records', records: [left] });
      network.run(500);
    }
    for (const instance of instances) expect(instancesOf(network.at(instance))).toEqual(instances);
  });
});

describe('lies about others, told where nobody has a link to them', () => {
  /** `a-1`, which leads, `b-1`, `c-1` and `d-1`, each linked to the next one alone, and a liar beside `d-1`. */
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

  /** The liar says this of a member, and goes; two minutes later all agree about everything. */
  function expectForgotten(of: Partial<MemberRecord>): void {
    const network = rowWithLiar();
    network.tell('h-1', 'd-1', { type: 'records', records: [record({ incarnation: 9, ...of })] });
    network.run(100);
    network.removeLiar('h-1', 'd-1');
    network.run(120_000);
    const views = ROW.map((instance) => {
      const { leader, epoch, members } = network.at(instance);
      return { leader: leader?.instance, epoch, count: members.length };
    });
    expect(views).toEqual(ROW.map(() => ({ ...views[0], leader: 'a-1', count: 4 })));
  }

  it('E3: a claim of a far epoch in the name of the leader leaves one leader and one epoch', () => {
    expectForgotten({ id: 'a', instance: 'a-1', startedAt: 1000, claimed: 9 });
  });

  it('E3: so does one in the name of a member that does not lead', () => {
    for (const [id, startedAt] of [['b', 2000] as const, ['c', 3000] as const])
      expectForgotten({ id, instance: `${id}-1`, startedAt, claimed: 9 });
  });

  it('M3: that the leader has given up is refuted by it', () => {
    expectForgotten({ id: 'a', instance: 'a-1', startedAt: 1000, claimed: 1, yielded: 9 });
  });

  it('M1: that its only neighbour is replaced does not cut a member off', () => {
    expectForgotten({ id: 'c', instance: 'c-1', startedAt: 3000, status: 'replaced' });
  });
});

it('E4, E6: that a rival has given up, told by a third party, makes nobody follow it in the same epoch', () => {
  const machine = paired();
  for (const now of [1000, 2000, 3000]) {
    tell(machine, 'link', hello(), now);
  }
  const rival = record({ id: 'z', instance: 'z-1', startedAt: 3000, claimed: machine.epoch });
  machine.input(3000, (it) => it.election.resign());
  machine.input(3000, (it) => it.linkUp('z'));
  tell(machine, 'z', hello({ self: rival }), 3000);
  tell(
    machine,
    'link',
    { type: 'records', records: [{ ...rival, incarnation: 2, yielded: 1 }] },
    3000,
  );
  expect(machine).toMatchObject({ epoch: 1, leader: null });
});

describe('lies about oneself', () => {
  it('M1: a member that says that it has the id of another one does not take its place', () => {
    const network = trioWithLiar();
    const self = record({ id: 'a', instance: 'h-1', birth: 5, startedAt: 5000, incarnation: 2 });
    network.tell('h-1', 'b-1', { type: 'records', records: [self] });
    network.run(1000);
    expect(network.at('b-1').members.map(({ id }) => id)).toEqual(['a', 'b', 'c', 'h']);
    pass(network);
    expectPeaceUnderA(network);
  });

  it('M11: the greatest birth that can be written keeps no newcomer out', () => {
    const network = trioWithLiar({ birth: Number.MAX_SAFE_INTEGER });
    network.add('d', 'd-1', 9000);
    network.link('d-1', ...TRIO);
    network.run(130_000);
    expect(instancesOf(network.at('a-1'))).toContain('d-1');
  });

  it('M11: a refusal from somebody who is not in a position to refuse ends nobody', () => {
    const network = trioWithLiar();
    const replaced = record({ id: 'b', instance: 'b-1', startedAt: 2000, status: 'replaced' });
    network.tell('h-1', 'b-1', { type: 'records', records: [replaced] });
    pass(network);
    expect(network.at('b-1').state).toBe('joined');
  });
});
