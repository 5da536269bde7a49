import { expect, it } from 'vitest';
import type { Machine } from '../../../../../src/engines/mesh/machine/machine.ts';
import { asMessage } from '../../../../../src/engines/mesh/machine/wire/message.ts';
import { claim, deliver, events, leads, paired, record } from '../bench.ts';

/** Tells the machine that a fence at epoch 3 has rejected its peer, and returns its reaction. */
function hearRejection(machine: Machine) {
  deliver(machine, 'link', { type: 'fenced', epoch: 3, backoffMs: 10_000 }, 400);
  const isViolation = events(machine.drain()).some(({ type }) => type === 'violation');

  // Everybody else leaves, so only a backoff can keep this node from leading.
  const records = machine.members
    .filter(({ id }) => id !== 'me')
    .map(({ id, instance }) => record({ id, instance, status: 'left', incarnation: 9 }));
  deliver(machine, 'link', { type: 'records', records }, 500);
  for (let now = 1000; now <= 9000; now += 500) machine.advance(now);

  return { mayLead: leads(machine, 9000), isViolation };
}

it.each([
  ['the current term', [claim(2)], false],
  ['an earlier term of the same leader', [claim(2), claim(4, 3)], true],
  [
    'a replaced leader',
    [claim(2), asMessage(record({ id: 'she', instance: 'she-1', claimed: 3 }))],
    true,
  ],
])('X4c: only the current term backs off, when a fence rejects %s', (_, claims, mayLead) => {
  const machine = paired();
  for (const message of claims) deliver(machine, 'link', message, 300);
  expect(hearRejection(machine)).toEqual({ mayLead, isViolation: false });
});

it('X4c: a rejection of a member that has never led is a violation', () => {
  expect(hearRejection(paired())).toEqual({ mayLead: true, isViolation: true });
});
