// Checks that a hidden, throttled tab stays in its room and lets it rest. A witness in this process
// is the room's other member. A second browser does the same without the timer worker, and may wake
// its own room.
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { visitRoom } from './node-room/clients.mjs';
import { startServer } from './node-room/process.mjs';
import { Activity } from './quiet/activity.mjs';
import { report, rested, stayedConnected } from './quiet/checks.mjs';
import { SETTLE_MS } from './quiet/times.mjs';
import { launchBrowser } from './tabs/browser.mjs';
import { openSite } from './tabs/site.mjs';
import { until } from './until.mjs';

/**
 * Chromium may take five minutes to throttle a page fully, and the control needs up to two more to
 * show it.
 */
const HIDDEN_MS = 7 * 60_000;
const SHOWN_LIMIT_MS = 1000;

export async function run() {
  const site = await openSite();
  const DIRECTORY = mkdtempSync(path.join(os.tmpdir(), 'doyen-hidden-room-'));
  const server = await startServer({ DIRECTORY, ORIGIN: new URL(site.url('quiet')).origin });
  try {
    await Promise.all([true, false].map((hasWorker) => check(site, server.port, hasWorker)));
  } finally {
    await Promise.all([server.end(), site.close()]);
    rmSync(DIRECTORY, { recursive: true, force: true });
  }
}

async function check(site, port, hasWorker) {
  const cluster = randomUUID();
  const activity = new Activity();
  const browser = await launchBrowser();
  const witness = await visitRoom(port, cluster, 'witness', activity.watchSockets(WebSocket));
  try {
    const tab = await browser.open(site.url('quiet', { port, cluster }), () => undefined);
    const ask = (...args) => tab.evaluate((name, input) => globalThis.bench[name](input), ...args);
    await ask('room', hasWorker);
    await until(() => witness.room.online.length === 2, 'the tab to be online');
    await ask('watch', 2);
    activity.watchRoom(witness.room, 2);
    await ask('activity');

    await browser.open(site.url('blank'), () => undefined);
    await tab.untilHidden();
    await sleep(SETTLE_MS);
    const settling = await ask('activity');
    activity.take();
    await sleep(HIDDEN_MS);
    const hidden = await ask('activity');
    const witnessed = activity.take();
    const online = witness.room.online.length;
    const timerGapMs = await ask('timerGapMs');

    const shownAt = performance.now();
    const [count] = await Promise.all([witness.act(), tab.show()]);
    await until(() => ask('isCurrent', count), "the tab to show the witness's call");
    await ask('act');
    const shownMs = performance.now() - shownAt;

    const resting = [
      ...rested('hidden tab', hidden, HIDDEN_MS),
      ...rested('witness', witnessed, HIDDEN_MS),
      { name: 'users in `online` at the end', value: online, min: 2 },
      {
        name: 'ms from showing until it is current and has a call confirmed',
        value: shownMs,
        max: SHOWN_LIMIT_MS,
      },
    ];
    report(hasWorker ? 'A hidden tab' : 'With `setTimerWorker(false)`', [
      { name: 'control: s that a chained 1 s timer takes', value: timerGapMs / 1000, min: 55 },
      ...stayedConnected('tab before the rest', settling),
      ...stayedConnected('hidden tab', hidden),
      ...stayedConnected('shown tab', await ask('activity')),
      ...stayedConnected('witness', witnessed),
      ...(hasWorker ? resting : resting.map(({ name, value }) => ({ name, value }))),
    ]);
  } finally {
    await Promise.all([witness.leave(), browser.close()]);
  }
}
