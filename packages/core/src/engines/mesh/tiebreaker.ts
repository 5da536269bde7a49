import type { Tiebreak } from '../../base/member.ts';
import { formatValue } from '../../base/validation.ts';

/**
 * Wraps an application's tiebreaker so that a bad reading becomes `null`. Reports the first one
 * (E19).
 */
export function checkedTiebreaker(
  read: () => Tiebreak | null,
  report: (message: string, cause: unknown) => void,
): () => Tiebreak | null {
  let isReported = false;
  let lastCreatedAt: number | undefined;
  let consecutiveChanges = 0;

  return () => {
    try {
      const reading = validate(read());
      const [first, second] = [reading, validate(read())].map((it) => JSON.stringify(it));
      if (first !== second) throw new Error(`consecutive calls returned ${first} and ${second}`);

      // `Date.now()` passes the check above. A growing room can change `nodeCount` this often.
      consecutiveChanges = reading?.createdAt === lastCreatedAt ? 0 : consecutiveChanges + 1;
      lastCreatedAt = reading?.createdAt;
      if (consecutiveChanges > MAX_CONSECUTIVE_CHANGES) {
        throw new Error(`createdAt changes on every heartbeat, most recently to ${lastCreatedAt}`);
      }

      return reading;
    } catch (error) {
      if (!isReported) {
        const problem = error instanceof Error ? error.message : formatValue(error);
        report(
          `setTiebreaker(): the callback failed: ${problem}. The member count is used instead. Return a stable { nodeCount, createdAt } synchronously, or null.`,
          error,
        );
      }
      isReported = true;
      return null;
    }
  };
}

function validate(reading: Tiebreak | null): Tiebreak | null {
  if (reading === null) return null;
  if (typeof reading !== 'object') throw new TypeError(`it returned ${formatValue(reading)}`);
  return {
    nodeCount: toInteger('nodeCount', reading.nodeCount),
    createdAt: toInteger('createdAt', reading.createdAt),
  };
}

function toInteger(name: string, value: number): number {
  if (Number.isFinite(value) && value >= 0 && value < 2 ** 53) return Math.floor(value);
  throw new RangeError(`${name} must be a number from 0 to 2^53 - 1, got ${formatValue(value)}`);
}

const MAX_CONSECUTIVE_CHANGES = 3;
