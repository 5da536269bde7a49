import { expect, it } from 'vitest';
import { MachineNetwork } from '../machine-network.ts';

/**
 * Returns the leaders and epochs after the leader `a` has a brief outage that signaling reports.
 */
function leadersAfter(rest: string[], outageMs: number): string {
  const network = new MachineNetwork();
  const all = ['a', ...rest];
  for (const [at, id] of all.entries()) {
    network.add(id, id, 1000 * (at + 1));
    network.link(id, ...all.slice(0, at));
    network.run((outageMs * (at + 3)) % 991);
  }
  network.run(8000 + ((outageMs * 7) % 997));
  const until = network.now + outageMs;
  for (const id of all) {
    const machine = network.at(id);
    const receive = machine.receive.bind(machine);
    machine.receive = (from, bytes) => {
      if (network.now >= until || (id !== 'a' && from !== 'a')) receive(from, bytes);
    };
    machine.input(network.now, (it) => it.hint('a', 'away'));
  }
  network.run(outageMs + 8000);
  return [
    ...new Set(all.map((id) => `${network.at(id).leader?.id}${network.at(id).epoch}`)),
  ].join();
}

it.each(['bc', 'bcde'])(
  'M17: a leader replaced before it suspects %s follows its successor',
  (rest) => {
    const outages = Array.from({ length: 150 }, (_, step) => 1400 + 20 * step);
    expect(outages.filter((ms) => leadersAfter([...rest], ms) !== 'b2').join()).toBe('');
  },
);
