import { expect, it } from 'vitest';
import type { Machine } from '../../src/engines/mesh/machine/machine.ts';
import { asMessage } from '../../src/engines/mesh/machine/wire/message.ts';
import { claim, deliver, events, paired, record } from './bench.ts';

/** Tells the machine that a fence at epoch 3 has rejected its peer, and returns its reaction. */
function hearRejection(machine: Machine) {
  deliver(machine, 'link', { type: 'fenced', epoch: 3, backoffMs: 10_000 }, 400);
  return {
    isCandidate: machine.members.find(({ id }) => id === 'me')?.candidate,
    isViolation: events(machine.drain()).some(({ type }) => type === 'violation'),
  };
}

it.each([
  ['the current term', [claim(2)], false],
  ['an earlier term of the same leader', [claim(2), claim(4, 3)], true],
  [
    'a replaced leader',
    [claim(2), asMessage(record({ id: 'she', instance: 'she-1', claimed: 3 }))],
    true,
  ],
])('X4c: only the current term backs off, when a fence rejects %s', (_, claims, isCandidate) => {
  const machine = paired();
  for (const message of claims) deliver(machine, 'link', message, 300);
  expect(hearRejection(machine)).toEqual({ isCandidate, isViolation: false });
});

it('X4c: a rejection of a member that has never led is a violation', () => {
  expect(hearRejection(paired())).toEqual({ isCandidate: true, isViolation: true });
});
