// Runs both as a page and as a service worker.

import { join as joinTabs } from '../../../../src/engines/tabs/index.ts';
import { service } from '../../../../src/features/service/index.ts';
import { join, MemoryNetwork, memory } from '../../../../src/index.ts';

export interface Scenario {
  readonly engine: 'tabs' | 'mesh';
  readonly step: 'join' | 'service';
}

/** Joins two nodes and returns the leader's id as the follower sees it, or an error message. */
export async function run({ engine, step }: Scenario): Promise<string | undefined> {
  const network = new MemoryNetwork();
  const joinAs = (id: string) => {
    const options = {
      cluster: 'offline',
      id,
      meta: { id },
      candidate: id === 'leader',
      minEpoch: async () => 10,
      preferVisible: { afterMs: 5000 },
      signal: AbortSignal.timeout(10_000),
    };
    return engine === 'tabs'
      ? joinTabs(options)
      : join({ ...options, transport: memory({ network }) });
  };
  try {
    const [leader, follower] = await Promise.all([joinAs('leader'), joinAs('follower')]);
    if (step === 'join') {
      await follower.leadership.waitForLeader();
      return follower.leadership.current?.id;
    }
    service(leader, 'info', () => ({ host: () => leader.id }));
    return await service(follower, 'info', () => ({ host: () => follower.id })).host();
  } catch (error) {
    return String(error);
  }
}

Object.assign(globalThis, { run });
