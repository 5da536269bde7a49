// Stands in for a tab: it runs feed.ts, and reports what it would render.
import '#site'; // on a static host, this redirects the sockets to the stand-in
import { orders } from './feed.ts';
import type { Command } from './member.ts';
import { report } from './report.ts';

const CATCH_UP_MS = 500;

let reported = '';

orders.subscribe(reportState);

addEventListener('message', ({ data }: MessageEvent<Command>) => {
  if (data.type === 'hang') hang(data.ms);
  else closeLikeATab();
});

function reportState(): void {
  const { isLeader, status } = orders.getSnapshot();
  // The page times a failover by the last report, so changes to other fields must not send one.
  if (reported === `${isLeader} ${status}`) return;
  reported = `${isLeader} ${status}`;
  report({ type: 'state', isLeader, isReady: status === 'ready' });
}

function hang(ms: number): void {
  const end = performance.now() + ms;
  while (performance.now() < end);
  report({ type: 'resumed' });
  reported = '';
  // If nobody has taken over, the snapshot does not change. If somebody has, it soon does.
  setTimeout(reportState, CATCH_UP_MS);
}

/** A closing tab gets `pagehide`, which a worker does not. */
function closeLikeATab(): void {
  dispatchEvent(new Event('pagehide'));
  setTimeout(close);
}
