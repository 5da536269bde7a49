import { setImmediate } from 'node:timers/promises';
import { expect } from 'vitest';
import { BATCH, SCHEDULES } from '../fault-schedules/schedule-count.ts';
import { heapBytes } from '../heap.mjs';
import { Attacker, type Target } from './attacker.ts';
import { Dice } from './dice.ts';

const SEED = 1 + BATCH;
/** Allows for late JIT compilation. It does not scale, so longer runs find smaller leaks. */
const MAX_GROWTH_BYTES = 2_000_000;
/** This share of the messages compiles most code and fills the bounded tables. */
const WARM_UP = 0.1;

/**
 * Sends valid, mutated, replayed and random messages to a parser of remote input. Fails if the
 * target throws, if the heap grows after the warm-up, or if one of the target's types is never
 * accepted.
 *
 * @param messages - How many to send. `DOYEN_SCHEDULES` multiplies it.
 */
export async function fuzz<Message extends object>(
  create: (dice: Dice) => Target<Message>,
  messages: number,
): Promise<void> {
  const dice = new Dice(SEED);
  const target = create(dice);
  const attacker = new Attacker(dice, target);
  const accepted = new Set<string | null>();
  let sent = 0;
  const heapAfter = async (count: number): Promise<number> => {
    for (; sent < count; sent += 1) {
      // Without this, neither the test's timeout nor Ctrl+C could interrupt the run.
      if (sent % 1_000 === 0) await setImmediate();
      const { kind, bytes } = attacker.next();
      try {
        accepted.add(target.receive(bytes));
      } catch (cause) {
        const hex = Buffer.from(bytes).toString('hex');
        throw new Error(`Message ${sent} (${kind}) made the target throw: ${hex}`, { cause });
      }
    }
    attacker.forget();
    target.rest?.();
    return heapBytes().bytes;
  };
  const warm = await heapAfter(messages * SCHEDULES * WARM_UP);
  const growth = (await heapAfter(messages * SCHEDULES)) - warm;
  expect(growth, 'heap growth in bytes').toBeLessThan(MAX_GROWTH_BYTES);
  // A generator that has fallen behind the protocol would only ever exercise the first check.
  const missing = target.types.filter((type) => !accepted.has(type));
  expect(missing, 'types that were never accepted').toEqual([]);
}
