// Stands in for a tab: it runs feed.ts, and reports what it would render.
import { feed, follow } from './feed.ts';
import type { Command, Report } from './member.ts';

const report = (message: Report) => postMessage(message);

let reported = '';

follow((order) => report({ type: 'order', order }));
feed.subscribe(reportState);

addEventListener('message', ({ data }: MessageEvent<Command>) => {
  if (data.type === 'hang') hang(data.ms);
  else closeLikeATab();
});

function reportState(): void {
  const { isLeader, status } = feed.getSnapshot();
  // The snapshot also changes with every cursor.
  if (reported === `${isLeader} ${status}`) return;
  reported = `${isLeader} ${status}`;
  report({ type: 'state', isLeader, isReady: status === 'ready' });
}

function hang(ms: number): void {
  const end = performance.now() + ms;
  while (performance.now() < end);
  report({ type: 'resumed' });
  reported = '';
}

/** A closing tab gets `pagehide`, which a worker does not. */
function closeLikeATab(): void {
  dispatchEvent(new Event('pagehide'));
  setTimeout(close);
}
