import * as v from 'valibot';
import { count, name } from './signal.ts';

const introduction = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ id: name, instance: name, startedAt: count }),
);

/** The identity that a node publishes as its signaling `meta`. `startedAt` is a wall-clock time. */
export type Introduction = Readonly<v.InferOutput<typeof introduction>>;

export function parseIntroduction(meta: string): Introduction | undefined {
  const result = v.safeParse(introduction, meta);
  return result.success ? result.output : undefined;
}

/**
 * Whether `self` makes the offers to `other` (W2). Both ends compare the same two introductions, so
 * they agree even if a clock is wrong.
 *
 * A newcomer can join only after it has read a member's hello, so it saves a trip if the older end
 * sends its hello first. The offerer's channel opens one trip before the answerer's. In a private
 * room, the offerer spends that trip on its proof, and the first hello comes from the answerer.
 */
export function isOfferer(self: Introduction, other: Introduction, isPrivate: boolean): boolean {
  if (self.startedAt === other.startedAt) return self.instance > other.instance;
  const isOlder = self.startedAt < other.startedAt;
  return isPrivate ? !isOlder : isOlder;
}
