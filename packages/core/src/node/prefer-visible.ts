import type { Member } from '../base/member.ts';
import { checkParts, integer, type Rules } from '../base/validation.ts';
import type { DoyenNode } from './node.ts';

/** The `preferVisible` option of `join()`. */
export interface PreferVisible {
  readonly afterMs: number;
}

/** @throws TypeError or RangeError if the option is invalid. */
export function checkPreferVisible(given: PreferVisible | undefined): void {
  if (given !== undefined) checkParts('preferVisible', RULES, given, ['afterMs'], 'join()');
}

/**
 * Keeps leadership in a visible page. A leader that has been hidden for `afterMs` hands over to the
 * longest-visible member, once that one has been visible for `afterMs` too. Requiring both keeps
 * leadership from flapping while the user switches tabs.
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
      // If the handover fails, this node keeps leading.
      node.leadership.transfer(best.member.id).catch(() => undefined);
    }
    cancel = engine.host.timer(review, now < dueAt ? dueAt - now : RETRY_MS);
  };
  for (const type of MEMBER_EVENTS) node.addEventListener(type, review);
  node.leadership.addEventListener('change', review);
  review();
}

/** A member, and when its visibility last changed. */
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
/** Even a failed handover interrupts the leader's work, so retries are infrequent. */
const RETRY_MS = 30_000;
