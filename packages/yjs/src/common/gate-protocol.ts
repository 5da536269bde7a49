/** The query parameters that carry a leader's fencing token to the gate. */
export const PARAMS = {
  cluster: 'doyen-cluster',
  epoch: 'doyen-epoch',
  holder: 'doyen-holder',
  /** Set to `1` when a fenced leader asks to connect as a guest. */
  guest: 'doyen-guest',
} as const;

/**
 * WebSocket close codes. The gate's own are in the range 4400 to 4499, which y-websocket treats as
 * final and does not retry.
 */
export const CLOSE = {
  /** The query parameters are invalid. */
  malformed: 4400,
  /** The application's `authorize` callback rejected the connection. */
  unauthorized: 4403,
  /** A newer leader is known; the reason is a {@link Refusal} as JSON. */
  fenced: 4409,
  /** The same leader has connected again. */
  replaced: 4410,
  /** Too many guests. */
  crowded: 4429,
  /** Sent by a leader that leaves as the last member, so that the gate forgets its epoch. */
  last: 4000,
} as const;

/** Why a gate refuses a leader. */
export interface Refusal {
  readonly verdict: 'stale' | 'conflict';
  /** The highest admitted epoch. Named `high` on the wire. */
  readonly highestEpoch: number;
  /** Whether that epoch's holder is connected. If not, the gate forgets the epoch in `forgetMs`. */
  readonly isHeld: boolean;
  readonly forgetMs?: number;
}

/** The result must fit in a close frame's 123-byte reason. */
export function encodeRefusal({ verdict, highestEpoch, isHeld, forgetMs }: Refusal): string {
  return JSON.stringify({ verdict, high: highestEpoch, isHeld, forgetMs });
}

/** Returns `undefined` if the close reason is not a valid refusal. */
export function decodeRefusal(reason: string): Refusal | undefined {
  let value: Record<string, unknown> | null;
  try {
    value = JSON.parse(reason);
  } catch {
    // Another server may use the same close code with a plain-text reason.
    return undefined;
  }
  const { verdict, high: highestEpoch, isHeld, forgetMs } = value ?? {};
  if (verdict !== 'stale' && verdict !== 'conflict') return undefined;
  if (!Number.isSafeInteger(highestEpoch) || typeof isHeld !== 'boolean') return undefined;
  const wait = typeof forgetMs === 'number' && forgetMs >= 0 ? { forgetMs } : {};
  return { verdict, highestEpoch: highestEpoch as number, isHeld, ...wait };
}
