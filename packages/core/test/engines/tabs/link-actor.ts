import { vi } from 'vitest';
import type { Transport } from '../../../src/index.ts';
import { Recorder } from '../../../src/testing/contracts/recorder.ts';
import { type BroadcastChannelOptions, broadcastChannel } from '../../../src/transport/index.ts';
import type { VirtualLocks } from './virtual-locks.ts';

/** A `broadcastChannel()` without a node, and what it has reported. */
export interface Actor {
  readonly transport: Transport;
  readonly recorder: Recorder;
  readonly locks: ReturnType<VirtualLocks['tab']>;
}

export function startActor(
  browser: VirtualLocks,
  cluster: string,
  id: string,
  options: BroadcastChannelOptions,
  hasLocks = true,
): Actor {
  const locks = browser.tab();
  const transport = broadcastChannel({ ...(hasLocks && { locks }), ...options });
  const recorder = new Recorder();
  const { signal } = new AbortController();
  transport.start(recorder, { cluster, id, instance: `i-${id}`, signal });
  return { transport, recorder, locks };
}

export async function turns(): Promise<void> {
  for (let turn = 0; turn < 40; turn += 1) await new Promise((resolve) => setImmediate(resolve));
}

/** Advances the fake clock, and delivers messages on the way. */
export async function elapse(ms: number): Promise<void> {
  await turns();
  for (let elapsedMs = 0; elapsedMs < ms; elapsedMs += 100) {
    vi.advanceTimersByTime(100);
    await turns();
  }
}
