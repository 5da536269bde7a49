import { REPLICATION_CHANNEL } from '@doyen/core/internal';
import { expect, it } from 'vitest';
import { resendAfterRestart, settled } from '../../../../test-support/simulated-cluster.ts';
import { replicated } from '../../src/replicated/index.ts';

it("M1a: a coordinator's messages for a replica do not reach the one that replaces it", async () => {
  const sim = await settled();
  const open = () => {
    for (const id of sim.ids) replicated(sim.node(id), 'list', [], { actions: {} });
  };

  const route = { from: 'n1', to: 'n2', channel: REPLICATION_CHANNEL };
  expect(await resendAfterRestart(sim, route, open)).toEqual(['dropped']);
});
