// Checks on workerd that a quiet room's Durable Object stays in memory, although one without a
// timer hibernates after 10 s. Then one of its two pages vanishes without closing its socket, which
// the object must notice.
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { Activity } from './quiet/activity.mjs';
import { report, rested, stayedConnected } from './quiet/checks.mjs';
import { SETTLE_MS } from './quiet/times.mjs';
import { startEdge } from './server/edge.mjs';
import { visitRoom } from './server/visitors.mjs';
import { until } from './until.mjs';

const RTT_MS = 100;
const QUIET_MS = 2 * 60_000;

export async function run() {
  const edge = await startEdge(RTT_MS);
  const proxy = await edge.openProxy();
  const pages = [];
  try {
    pages.push(await openPage(edge.url, 'witness'), await openPage(proxy.url, 'guest'));
    const [witness, guest] = pages;
    await until(() => pages.every((page) => page.isSettled(2)), 'both pages to be online');
    const startedAt = await edge.startedAt();
    await sleep(SETTLE_MS);
    for (const { activity } of pages) activity.take();
    await sleep(QUIET_MS);
    const quiet = pages.flatMap(({ user, activity }) => {
      const counts = activity.take();
      return [...stayedConnected(user, counts), ...rested(user, counts, QUIET_MS)];
    });
    report('Two quiet minutes', quiet);

    // The worst case is to vanish right after a keepalive.
    await until(() => guest.activity.take().received > 0, 'a keepalive to be answered');
    proxy.silence();
    const vanishedAt = performance.now();
    await until(() => witness.isSettled(1), 'the vanished page to leave `online`');
    const seconds = (performance.now() - vanishedAt) / 1000;
    const hasRestarted = (await edge.startedAt()) !== startedAt;
    report('The guest vanishes', [
      { name: 's until it leaves `online`', value: seconds, max: 40 },
      ...stayedConnected(witness.user, witness.activity.take()),
      {
        name: 'the object has restarted since the pages joined',
        value: Number(hasRestarted),
        max: 0,
      },
    ]);
  } finally {
    await Promise.all(pages.map((page) => page.leave()));
    proxy.close();
    await edge.close();
  }
}

async function openPage(url, user) {
  const activity = new Activity();
  const visitor = await visitRoom(url, 'quiet', user, activity.watchSockets(WebSocket));
  activity.watchRoom(visitor.room, 2);
  await visitor.buy(user);
  return { ...visitor, user, activity };
}
