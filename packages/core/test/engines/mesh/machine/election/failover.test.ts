import { describe, expect, it } from 'vitest';
import { asMessage } from '../../../../../src/engines/mesh/machine/wire/message.ts';
import { MachineNetwork } from '../machine-network.ts';

describe('a crashed leader that signaling has lost', () => {
  /** Returns how long `x` takes to become the leader after the `dead` nodes go silent. */
  function failoverMs(dead: string[], then: string): number {
    const network = new MachineNetwork();
    const all = [...dead, 'x', 'y'];
    for (const [at, id] of all.entries()) {
      network.add(id, id, 1000 * (at + 1));
      network.link(id, ...all.slice(0, at));
    }
    network.run(8000);
    for (const id of dead) network.at(id).drain = () => [];
    network.run(60);
    const begun = network.now;
    for (const id of dead) {
      for (const to of ['x', 'y']) {
        if (then === 'an earlier close')
          network.at(to).input(begun, (it) => it.linkDown(id, 'closed'));
        network.at(to).input(begun, (it) => it.hint(id, 'away'));
        if (then === 'a late packet') network.deliver(id, to, asMessage());
        if (then === 'a close') network.at(to).input(begun, (it) => it.linkDown(id, 'closed'));
      }
    }
    while (network.at('y').leader?.id !== 'x' && network.now < 60_000) network.run(10);
    return network.now - begun;
  }

  const sequels = ['nothing', 'a late packet', 'a close'];
  it.each(sequels)('M17: is replaced within 1.5 s when %s follows the hint', (then) => {
    expect(failoverMs(['a'], then)).toBeLessThan(1500);
  });

  it('M17, W11: is replaced within 1.5 s when its links close just before the hint', () => {
    expect(failoverMs(['a'], 'an earlier close')).toBeLessThan(1500);
  });

  it.each(sequels)(
    'M10: is replaced within 5 s when its whole browser crashes and %s follows',
    (then) => {
      expect(failoverMs(['a', 'b', 'c'], then)).toBeLessThan(5000);
    },
  );
});
