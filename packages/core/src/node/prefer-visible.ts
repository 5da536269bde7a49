import type { Member } from '../base/member.ts';
import { checkParts, integer, type Rules } from '../base/validation.ts';
import type { Engine } from './engine.ts';
import type { Feature } from './feature.ts';

/** The `preferVisible` option of `join()` and `shared()`. */
export interface PreferVisible {
  readonly afterMs: number;
}

/** @throws TypeError or RangeError if the option is invalid. */
export function checkPreferVisible(given: PreferVisible | undefined, operation = 'join()'): void {
  if (given !== undefined) checkParts('preferVisible', RULES, given, ['afterMs'], operation);
}

/**
 * Keeps leadership in a visible page. A leader that has been hidden for `afterMs` hands over to the
 * longest-visible member, once that one has been visible for `afterMs` too. Requiring both keeps
 * leadership from flapping while the user switches tabs.
 */
export function preferVisible(engine: Engine, { afterMs }: PreferVisible): Feature {
  let observations = new Map<string, Observation>();
  const update = (): Observation[] => {
    const now = engine.platform.now();
    observations = new Map(
      engine.members.map((member) => [member.instance, observe(member, observations, now)]),
    );
    return [...observations.values()];
  };

  return {
    // Followers keep track too, or a new leader would start counting `afterMs` from zero.
    onEvent(event) {
      if ('member' in event) update();
    },
    propose() {
      const all = update();
      const own = all.find(({ member }) => member.link === 'self');
      if (own?.member.visibility !== 'hidden') return undefined;

      const visible = all
        .filter(({ member }) => member.visibility === 'visible')
        .sort((a, b) => a.since - b.since);
      const dueAt = ({ since }: Observation) => Math.max(own.since, since) + afterMs;
      const now = engine.platform.now();
      const waiting = visible.find((each) => dueAt(each) > now);

      return {
        reason: 'hidden',
        targets: visible.filter((each) => dueAt(each) <= now).map(({ member }) => member),
        ...(waiting && { reviewAt: dueAt(waiting) }),
      };
    },
  };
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

const RULES: Rules<PreferVisible> = { afterMs: /* @__PURE__ */ integer(0) };
