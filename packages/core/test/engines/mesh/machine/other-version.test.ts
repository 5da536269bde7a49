import { expect, it } from 'vitest';
import { encode } from '../../../../src/engines/mesh/machine/wire/message.ts';
import { hello, lone } from './bench.ts';

const current = encode(hello({}));
const [version = 0] = current;
const newer = Uint8Array.of(version + 1, ...current.subarray(1));

/** Returns the faults and violations of a node that receives `messages` from each peer. */
function reportsOf(peers: readonly string[], messages: readonly Uint8Array[]) {
  const machine = lone();
  for (const peer of peers) {
    machine.input(0, () => machine.linkUp(peer));
    for (const bytes of messages) machine.input(0, () => machine.receive(peer, bytes));
  }
  return machine.drain().filter(({ type }) => type === 'fault' || type === 'violation');
}

it('M11: peers with another wire version cause one fault that names both versions', () => {
  const message = expect.stringContaining(
    `version ${version + 1}, but this node uses version ${version}`,
  );
  expect(reportsOf(['a', 'b'], [newer, newer])).toEqual([
    { type: 'fault', code: 'other-version', message },
  ]);
});

it('M11: a wrong version byte from a member is a violation', () => {
  expect(reportsOf(['a'], [current, newer])).toMatchObject([{ type: 'violation', rule: 'M11' }]);
});

it('M11: a peer that had another wire version becomes a member once it is upgraded', () => {
  const machine = lone();
  for (const [peer, bytes] of Object.entries({ before: newer, after: current })) {
    machine.input(0, () => machine.linkUp(peer));
    machine.input(0, () => machine.receive(peer, bytes));
  }
  expect(machine.members).toHaveLength(2);
});
