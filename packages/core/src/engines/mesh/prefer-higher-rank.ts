import type { Feature } from '../../node/feature.ts';
import type { MeshEngine } from './mesh-engine.ts';

/**
 * Turns a preemption into a handover while the leader has a job, so that two runs do not overlap
 * (J2e).
 */
export function preferHigherRank({ driver, platform }: MeshEngine): Feature {
  return {
    propose() {
      const { preemptors } = driver.machine.election;
      if (preemptors.length === 0) return undefined;
      const targets = preemptors.flatMap(({ member, isFollowing }) => (isFollowing ? member : []));
      if (targets.length === preemptors.length) return { reason: 'outranked', targets };
      // No event announces that a member has begun to follow.
      return { reason: 'outranked', targets, reviewAt: platform.now() + RECHECK_MS };
    },
  };
}

const RECHECK_MS = 500;
