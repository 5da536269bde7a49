import { expect, it } from 'vitest';
import { decode } from '../../../../src/engines/mesh/machine/wire/message.ts';
import { paired } from './bench.ts';

it('B2: a frozen node schedules no timer', () => {
  const machine = paired();
  machine.input(300, (it) => it.lifecycle('freeze'));
  expect(machine.nextDeadline()).toBe(Number.POSITIVE_INFINITY);
  machine.input(400, (it) => it.lifecycle('resume'));
  expect(machine.nextDeadline()).toBeLessThan(2000);
});

it('B2, M7: a node that leaves while frozen still retries its leave', () => {
  const machine = paired();
  machine.input(300, (it) => it.lifecycle('freeze'));
  machine.input(400, (it) => it.leave());
  expect(machine.nextDeadline()).toBeLessThan(1000);
  machine.advance(1400);
  expect(machine.state).toBe('left');
});

it('B2: an unloading page sends its leave synchronously', () => {
  const machine = paired();
  machine.input(300, (it) => it.lifecycle('pagehide'));
  const sent = machine.drain().flatMap((e) => (e.type === 'send' ? [decode(e.bytes)] : []));
  const goodbye = expect.objectContaining({ instance: 'me-1', status: 'left' });
  expect(sent).toContainEqual({ type: 'records', records: [goodbye] });
  expect(machine.state).toBe('left');
});
