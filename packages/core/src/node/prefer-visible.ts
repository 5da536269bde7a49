import type { Member } from '../base/member.ts';
import { checkParts, integer, type Rules } from '../base/validation.ts';
import type { DoyenNode } from './node.ts';

/** The option `preferVisible` of `join()`. */
export interface PreferVisible {
  readonly afterMs: number;
}

/** @throws TypeError or RangeError that names what is wrong with the option. */
export function checkPreferVisible(given: PreferVisible | undefined): void {
  if (given !== undefined) checkParts('preferVisible', RULES, given, ['afterMs'], 'join()');
}

/**
 * Keeps the lead with a page that can be seen: a leader that has been hidden for `afterMs` hands over
 * to the member that has been visible for the longest time, and at least for as long. Both times count,
 * so that the lead stays while a user switches pages faster than that, and one switch moves it once.
 */
export function preferVisible(node: DoyenNode, { afterMs }: PreferVisible): void {
  const { engine } = node;
  let observations = new Map<string, Observation>();
  let triedAt = -Infinity;
  let cancel = (): void => undefined;
  const review = (): void => {
    cancel();
    const now = engine.host.now();
    observations = new Map(
      node.members.map((member) => [member.instance, observe(member, observations, now)]),
    );
    const own = observations.get(node.instance);
    if (!node.leadership.isSelf || own?.member.visibility !== 'hidden') return;
    const best = longestVisible(
      [...observations.values()].filter(({ member }) => !node.wouldFailOn(member)),
    );
    if (!best) return;
    const dueAt = Math.max(own.since + afterMs, best.since + afterMs, triedAt + RETRY_MS);
    if (now >= dueAt) {
      triedAt = now;
      // When the handover fails, this node leads on.
      node.leadership.transfer(best.member.id).catch(() => undefined);
    }
    cancel = engine.host.timer(review, now < dueAt ? dueAt - now : RETRY_MS);
  };
  for (const type of MEMBER_EVENTS) node.addEventListener(type, review);
  node.leadership.addEventListener('change', review);
  review();
}

/** A member, and since when its page has been visible or hidden. */
interface Observation {
  readonly member: Member;
  readonly since: number;
}

function observe(
  member: Member,
  before: ReadonlyMap<string, Observation>,
  now: number,
): Observation {
  const last = before.get(member.instance);
  const isSame = last?.member.visibility === member.visibility;
  return { member, since: isSame ? last.since : now };
}

function longestVisible(observations: readonly Observation[]): Observation | undefined {
  return observations
    .filter(({ member }) => member.visibility === 'visible')
    .filter(({ member }) => member.candidate && member.status === 'alive')
    .sort((a, b) => a.since - b.since)[0];
}

const RULES: Rules<PreferVisible> = { afterMs: /* @__PURE__ */ integer(0) };
const MEMBER_EVENTS = [
  'memberjoin',
  'memberupdate',
  'membersuspect',
  'memberalive',
  'memberleave',
] as const;
/** A handover interrupts the work of the leader also when it fails, so the leader does not soon try again. */
const RETRY_MS = 30_000;
