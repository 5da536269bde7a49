// A full member of the cluster. Workers have no WebRTC, so its page relays to other tabs.

import { join } from '@doyen/core';
import { broadcastChannel } from '@doyen/core/transport';
import { Computation } from '../computation/computation.ts';
import { renderTile } from '../rendering/mandelbrot.ts';
import { runInSlices } from '../rendering/time-slicing.ts';
import { deferToTabs } from './candidacy.ts';
import type { PeerCommand, PeerReport, PeerStatus } from './peer.ts';

const work = new AbortController();

addEventListener('message', ({ data }: MessageEvent<PeerCommand>) => {
  if (data.type === 'join') run(data).catch(reportError);
  else if (data.type === 'hang') hang(data.ms);
  else work.abort();
});

async function run({ id, address, network }: PeerCommand & { type: 'join' }): Promise<void> {
  const { cluster, secret, picture } = address;
  const transport = broadcastChannel({ name: network, ...(secret !== null && { secret }) });
  const node = await join({ id, cluster, transport });
  deferToTabs(node, network);
  const computation = new Computation(node, picture);
  const { leadership } = node;
  const reportLeadership = () => send({ type: 'leadership', isSelf: leadership.isSelf });
  leadership.addEventListener('change', reportLeadership);
  reportLeadership();
  report('running');
  await computation.contribute((...tile) => runInSlices(renderTile(...tile)), work.signal);
  await node.leave();
  report('gone');
}

function hang(ms: number): void {
  const end = performance.now() + ms;
  while (performance.now() < end);
  report('running');
}

function report(status: PeerStatus): void {
  send({ type: 'status', status });
}

function send(message: PeerReport): void {
  postMessage(message);
}
