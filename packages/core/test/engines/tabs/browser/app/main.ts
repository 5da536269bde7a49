import { combine, type DoyenNode, type JoinOptions, join } from '@doyen/core';
import { browserKey, tabKey } from '@doyen/core/tabs';
import { transportContract } from '@doyen/core/testing';
import { broadcastChannel } from '@doyen/core/transport';
import { countPlatform } from '../../../../../../../test-support/in-page/baseline.ts';
import { webrtc } from '../../../../../../webrtc/src/index.ts';

/** Contract tests by title, which the test runner invokes one at a time. */
const contract = new Map<string, () => Promise<void>>();
let benches = 0;
transportContract({
  suite: {
    describe: (_title, body) => body(),
    it: (title, body) => contract.set(title, body),
  },
  setup: () => {
    const name = `contract-${++benches}`;
    return { transport: () => broadcastChannel({ name }) };
  },
  capabilities: { maxBytes: 16 * 1024 * 1024 },
});

const nodes: DoyenNode[] = [];
const log: string[] = [];

/** Joins the cluster and logs subsequent events. */
async function enter(
  options: Omit<JoinOptions, 'transport'> & Partial<JoinOptions>,
): Promise<void> {
  const node = await join({ transport: broadcastChannel(), ...options });
  nodes.push(node);
  node.addEventListener('membersuspect', ({ member }) => log.push(`suspect ${member.id}`));
  node.addEventListener('memberleave', ({ member, reason }) => log.push(`${reason} ${member.id}`));
  node.addEventListener('fault', ({ code }) => log.push(`fault ${code}`));
  node.leadership.addEventListener('change', ({ leader, epoch }) => {
    if (leader) log.push(`leader ${leader.id} ${epoch}`);
  });
}

/** The API that the page exposes to tests. */
const page = {
  contract,
  enter,
  join,
  broadcastChannel,
  tabKey,
  browserKey,
  combine,
  webrtc,
  nodes,
  log,
  countPlatform,
};

export type TestPage = typeof page;

Object.assign(globalThis, { page });
