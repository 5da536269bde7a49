// A peer impersonates a member or takes its id.
import { describe, expect, it } from 'vitest';
import {
  asMessage,
  encode,
  type Message,
} from '../../../../../src/engines/mesh/machine/wire/message.ts';
import { hello, record } from '../bench.ts';
import { instancesOf, linkedTrio, MachineNetwork } from '../machine-network.ts';

const A = { id: 'a', instance: 'a-1', startedAt: 1000 };
const LIAR = record({ id: 'h', instance: 'h-1', birth: 5, startedAt: 5000 });
const relayed = (origin: string, target: string, message: Message): Message => {
  return { type: 'relay', origin, target, sequence: 1e6, hops: 1, payload: encode(message) };
};

describe('a single peer', () => {
  const replaced = record({ ...A, incarnation: 9, status: 'replaced' });

  it.each(['hello', 'relay'])(
    'M1: cannot remove a member with a forged "replaced" in a %s',
    (way) => {
      const network = linkedTrio();
      if (way === 'hello') {
        network.at('b-1').input(network.now, (it) => it.linkUp('h-1'));
        network.deliver('h-1', 'b-1', hello({ self: replaced, records: [] }));
      } else {
        network.addLiar(LIAR, 'b-1');
        network.deliver('h-1', 'b-1', relayed('a-1', 'b-1', asMessage(replaced)));
      }
      network.removeLiar('h-1', 'b-1');
      network.run(120_000);
      expect(instancesOf(network.at('b-1'))).toContain('a-1');
    },
  );

  it.each([9, 2 ** 40])(
    'M7: cannot remove a relayed member with a forged leave at incarnation %d',
    (incarnation) => {
      const network = linkedTrio();
      network.at('a-1').input(network.now, (it) => it.linkDown('b-1', 'closed'));
      network.at('b-1').input(network.now, (it) => it.linkDown('a-1', 'closed'));
      network.run(5000);
      network.addLiar(LIAR, 'b-1');
      const left = record({ ...A, incarnation, status: 'left' });
      network.deliver('h-1', 'b-1', relayed('a-1', 'b-1', asMessage(left)));
      network.removeLiar('h-1', 'b-1');
      network.run(5000);
      expect(instancesOf(network.at('b-1'))).toContain('a-1');
    },
  );

  it('M18: cannot displace a node by claiming its id with the lowest birth', () => {
    const network = linkedTrio();
    const self = record({ id: 'a', instance: '0', birth: 1 });
    for (const to of ['b-1', 'c-1']) network.addLiar(self, to);
    for (let second = 0; second < 30; second++) {
      network.run(1000);
      for (const to of ['b-1', 'c-1']) network.deliver('0', to, asMessage(self));
    }
    expect(network.at('a-1').state).toBe('joined');
    expect(network.at('b-1').leader?.instance).toBe('a-1');
  });

  it.each(['left', 'replaced'] as const)(
    'M8: cannot hide a member from a newcomer by reporting it as %s',
    (status) => {
      const network = linkedTrio();
      const newcomer = network.add('d', 'd-1', 9000);
      network.addLiar(LIAR, 'd-1');
      network.deliver('h-1', 'd-1', asMessage(record({ ...A, incarnation: 9, status })));
      network.link('d-1', 'a-1', 'b-1', 'c-1');
      network.run(5000);
      expect(newcomer.leader?.instance).toBe('a-1');
    },
  );

  it('M8: cannot hide a member from a newcomer with a tombstone under another id', () => {
    const network = linkedTrio();
    const newcomer = network.add('d', 'd-1', 9000);
    network.addLiar(LIAR, 'd-1');
    network.deliver(
      'h-1',
      'd-1',
      asMessage(record({ ...A, id: 'x', incarnation: 9, status: 'dead' })),
    );
    network.link('d-1', 'a-1', 'b-1', 'c-1');
    network.run(5000);
    expect(newcomer.leader?.instance).toBe('a-1');
  });

  it('E12: cannot depose the leader with a different election and fake members', () => {
    const network = linkedTrio();
    const records = Array.from({ length: 32 }, (_, at) =>
      record({ id: `g${at}`, instance: `g${at}`, claimed: 9 }),
    );
    for (const to of ['a-1', 'b-1', 'c-1']) {
      network.at(to).input(network.now, (it) => it.linkUp('h-1'));
      network.deliver('h-1', to, hello({ fingerprint: 'other', self: LIAR, records }));
    }
    network.run(5000);
    for (const at of ['a-1', 'b-1', 'c-1'])
      expect(network.at(at)).toMatchObject({ state: 'joined', epoch: 1, leader: { id: 'a' } });
  });

  it('M5: cannot keep a dead leader in office by forging a rejection from it', () => {
    const network = linkedTrio();
    network.addLiar(LIAR, 'b-1');
    const lie = asMessage(record({ id: 'b', instance: 'b-1', status: 'replaced' }));
    network.deliver('h-1', 'b-1', relayed('a-1', 'b-1', lie));
    network.removeLiar('h-1', 'b-1');
    for (const peer of ['b-1', 'c-1'])
      network.at('a-1').input(network.now, (it) => it.linkDown(peer, 'closed'));
    network.run(120_000);
    expect(['b-1', 'c-1'].map((at) => network.at(at).leader?.id)).toEqual(['b', 'b']);
  });
});

it('M18: merging groups agree on which of two nodes with the same id stays', () => {
  const network = linkedTrio();
  network.add('x', 'x-1', 9000);
  network.link('x-1', 'a-1', 'b-1', 'c-1');
  network.add('x', 'x-2', 9000);
  network.add('y', 'y-1', 9000);
  network.link('x-2', 'y-1');
  network.run(8000);
  for (const one of ['x-2', 'y-1']) network.link(one, 'a-1', 'b-1', 'c-1', 'x-1');
  network.run(10_000);
  const kept = ['a-1', 'b-1', 'c-1', 'x-2', 'y-1'];
  for (const at of kept) expect(instancesOf(network.at(at))).toEqual(kept);
  expect(network.at('x-1').state).toBe('failed');
});

describe.each([
  ['x-1', 'x-2'],
  ['x-2', 'x-1'],
])('M18b: a lone leader %s meets %s with the same id', (first, second) => {
  it.each([
    ['that has just started', false, 9000, 0],
    ['whose clock is behind', false, 1, 0],
    ['that already leads alone', false, 9000, 5000],
    ['after a guest has come and gone', true, 9000, 0],
  ])('and keeps its term: one %s', (_, hadGuest, startedAt, aloneMs) => {
    const network = new MachineNetwork();
    const host = network.add('x', first, 1000);
    if (hadGuest) {
      network.add('g', 'g-1', 2000);
      network.link('g-1', first);
      network.run(5000);
      network.at('g-1').input(network.now, (it) => it.leave());
    }
    network.run(8000);
    const { epoch } = host;
    const double = network.add('x', second, startedAt);
    network.run(aloneMs);
    network.link(first, second);
    network.run(30_000);
    expect([host.leader?.instance, host.epoch]).toEqual([first, epoch]);
    expect([host.state, double.state, double.leader]).toEqual(['isolated', 'failed', null]);
  });

  it('and is succeeded by it if it falls silent within 5 s', () => {
    const network = new MachineNetwork();
    const host = network.add('x', first, 1000);
    network.run(8000);
    const double = network.add('x', second, 9000);
    network.link(first, second);
    network.run(4000);
    host.input(network.now, (it) => it.lifecycle('pagehide'));
    network.run(30_000);
    expect([double.state, double.leader?.instance]).toEqual(['isolated', second]);
  });
});

it.each([
  'b-c@0 a1-b@500 b-d@4500 a2-d@4500 a1-c@4530',
  'a1-a2@0 b-c@0 a1-b@30 a2-d@30 a2-c@4030 c-d@8030',
  'a1-b@0 a2-b@500 a2-d@500 c-d@500 a1-a2@4500 b-c@4500',
])('M18, E6: a duplicate id costs few epochs and the others converge, with links %s', (links) => {
  const network = new MachineNetwork();
  for (const [at, name] of ['a1', 'a2', 'b', 'c', 'd'].entries())
    network.add(name.slice(0, 1), name, 1000 + at);
  for (const link of links.split(' ')) {
    const [one = '', other = '', at] = link.split(/[-@]/);
    network.run(Number(at) - network.now);
    network.link(one, other);
  }
  for (let second = 0; second < 60; second++) {
    network.run(1000);
    expect(network.at('d').epoch).toBeLessThan(30);
  }
  const leaders = new Set(['b', 'c', 'd'].map((name) => network.at(name).leader?.instance));
  expect([...leaders]).toEqual([expect.any(String)]);
});

it.each([true, false])('M3: accepts an incarnation above 2^20 (direct link: %s)', (isLinked) => {
  const network = linkedTrio();
  // Faster than a million calls of setMeta().
  for (const incarnation of [2 ** 20, 2 ** 20 + 9])
    network.deliver('b-1', 'a-1', asMessage(record({ ...A, incarnation, status: 'dead' })));
  network.run(1000);
  const newcomer = network.add('d', 'd-1', 9000);
  network.link('d-1', 'b-1', 'c-1', ...(isLinked ? ['a-1'] : []));
  network.run(120_000);
  expect(newcomer.leader?.id).toBe('a');
});
