import { expect, test } from 'vitest';
import { hasFields, isNumber, isString, messageGuard } from '../../src/base/schema.ts';

type Point = { x: number };
type Message = { type: 'move'; name: string; to: Point } | { type: 'start' | 'stop' };

const move = { name: isString, to: hasFields<Point>({ x: isNumber }) };
const isMessage = messageGuard<Message>({ move, start: {}, stop: {} });

test('a message guard accepts valid messages, even with extra fields', () => {
  expect(isMessage({ type: 'move', name: 'a', to: { x: 1 } })).toBe(true);
  expect(isMessage({ type: 'stop', reason: 'newer' })).toBe(true);
});

test.for([
  null,
  undefined,
  'stop',
  { type: 'constructor' },
  { type: ['stop'] },
  { type: 'move', to: { x: 1 } },
  { type: 'move', name: 'a', to: null },
  { type: 'move', name: 'a', to: { x: '1' } },
])('a message guard rejects %j', (value) => {
  expect(isMessage(value)).toBe(false);
});

// @ts-expect-error: a message type has no entry.
messageGuard<Message>({ move, start: {} });
// @ts-expect-error: a field has no check.
messageGuard<Message>({ move: { name: isString }, start: {}, stop: {} });
