import type { Topology } from './topology.ts';

/** The message of a `leader-stalled` fault (J7). */
export function stallMessage(stalledMs: number, { kind }: Topology): string {
  const seconds = Math.round(stalledMs / 100) / 10;
  return `This member lost leadership because its thread was blocked or suspended for about ${seconds} s, so the next leader starts the work again. If a long synchronous task caused this, move it to a worker, or raise ${OPTIONS[kind]} above its duration on every member.`;
}

const OPTIONS: Record<Topology['kind'], string> = {
  tabs: 'hangTimeoutMs',
  devices: 'detection.minLeaderSuspicionMs',
  quorum: "quorum()'s stickyMs and detection.minLeaderSuspicionMs",
};
