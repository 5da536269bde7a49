import { expect, it } from 'vitest';
import type { Machine } from '../../../../../src/engines/mesh/machine/machine.ts';
import { decode } from '../../../../../src/engines/mesh/machine/wire/message.ts';
import { hashClaim } from '../../../../../src/engines/mesh/machine/wire/record.ts';
import { deliver, paired, record } from '../bench.ts';

// Each is after the previous ping has timed out, because a link awaits one at a time.
const FIRST_PING_AT = 1000;
const SECOND_PING_AT = 1800;

/** Asks the peer to confirm this machine's term, and returns a reply that agrees. */
function ask(machine: Machine, now: number) {
  machine.input(now, ({ election }) => election.requestConfirmation());
  const ping = machine
    .drain()
    .flatMap((effect) => (effect.type === 'send' ? decode(effect.bytes) : []))
    .findLast((message) => 'digest' in message);
  if (!ping) throw new Error('The machine sent no ping.');

  const { sequence, digest } = ping;
  const claim = hashClaim(record({ instance: 'me-1', claimed: machine.epoch }));
  return { type: 'pong', sequence, digest, claim } as const;
}

it.each([
  { newest: 'agrees', isConfirmed: true },
  { newest: 'names no leader', isConfirmed: false },
])(
  'Q7a: an overtaken reply does not stand in for the newest one, which $newest',
  ({ isConfirmed }) => {
    const machine = paired({ joinGraceMs: 100 });
    const first = ask(machine, FIRST_PING_AT);
    const second = ask(machine, SECOND_PING_AT);

    deliver(machine, 'link', isConfirmed ? second : { ...second, claim: 0 }, SECOND_PING_AT + 10);
    deliver(machine, 'link', first, SECOND_PING_AT + 20);

    expect(machine.leader?.id).toBe('me');
    expect(machine.election.isConfirmed(SECOND_PING_AT)).toBe(isConfirmed);
  },
);
