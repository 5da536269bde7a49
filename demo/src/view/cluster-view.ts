import type { ColorOwners } from '../computation/member-colors.ts';

/** A snapshot of the cluster as this tab sees it. */
export interface ClusterView {
  readonly self: string;
  readonly leader: string | null;
  readonly epoch: number;
  readonly members: readonly MemberView[];
  readonly colors: ColorOwners;
}

export interface MemberView {
  readonly id: string;
  readonly isSelf: boolean;
  readonly isLeader: boolean;
  readonly isSuspect: boolean;
  /** `silent` means there is no direct link and no member to relay through. */
  readonly link: 'self' | 'direct' | 'relayed' | 'silent' | 'cut';
  readonly rttMs: number | undefined;
  /** The number of tiles this member computed. */
  readonly tiles: number;
}

export function describeLink({ link, rttMs }: MemberView): string {
  if (link === 'self') return 'this tab';
  if (link === 'cut') return 'link cut';
  if (link === 'silent') return 'not responding';
  if (link === 'relayed') return 'relayed';
  return rttMs === undefined ? 'direct' : `direct, ${formatMs(rttMs)}`;
}

/** Fractions of a millisecond would change with every heartbeat, and keep the page painting. */
export function formatMs(ms: number): string {
  if (ms < 1) return '<1 ms';
  return ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;
}
