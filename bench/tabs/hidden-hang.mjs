import { setTimeout as sleep } from 'node:timers/promises';
import { chromiumOptions } from '../../test-support/browsers/chromium-options.mjs';
import { table } from '../statistics.mjs';
import { Cluster } from './cluster.mjs';
import { CONTENDERS } from './contenders.mjs';
import { LIMIT_MS, tabCount, timeSuccession } from './failover.mjs';
import { figure } from './figure.mjs';
import { takeTurns } from './turns.mjs';

const LABELS = {
  doyen: CONTENDERS.doyen.label,
  'locks-heartbeat': CONTENDERS['locks-heartbeat'].label,
  'locks-worker': 'the same, with its timer in a worker',
};

/** These bring on after 2 s what Chromium otherwise does to a page after five hidden minutes. */
const FLAGS = [
  '--enable-features=IntensiveWakeUpThrottling:grace_period_seconds/2',
  '--intensive-wake-up-throttling-policy=1',
];
/** Milder throttling still runs a page's timers once a second. */
const THROTTLED_AFTER_MS = 3000;
const ATTEMPT_MS = 20_000;
const MAX_ATTEMPTS = 3;

/** Prints how long it takes to replace a hung leader while every tab has one timer a minute. */
export async function printHiddenHang({ site, runs }) {
  const hasNeverFailedOver = new Set();
  const play = async ({ browser, contender }) => {
    // Repeating a failover that never happens would take most of the benchmark's time.
    if (hasNeverFailedOver.has(contender)) return [];
    const tookMs = await hangWhileThrottled({ browser, site, contender });
    if (tookMs === Infinity) hasNeverFailedOver.add(contender);
    return [tookMs];
  };
  const results = await takeTurns(runs, play, Object.keys(LABELS), chromiumOptions(...FLAGS));

  console.log(`\n### Failover: ${tabCount(false)} hidden tabs, throttled to one timer a minute\n`);
  console.log('Milliseconds from the hang until another tab becomes the leader.\n');
  table(
    ['', 'page hangs'],
    [...results].map(([contender, times]) => [LABELS[contender], figure(times.flat(), LIMIT_MS)]),
  );
}

async function hangWhileThrottled({ browser, site, contender }) {
  const cluster = new Cluster({ browser, site, contender });
  await cluster.open(tabCount(false));
  const leader = await cluster.settled();
  const front = await browser.open(site.url('elsewhere'), () => undefined);
  await throttle([leader, ...cluster.others(leader)], front);

  // Otherwise, every hang would begin at the same point between two heartbeats.
  await sleep(1000 * Math.random());
  const from = cluster.clock();
  leader.hang(2 * LIMIT_MS);
  const tookMs = await timeSuccession(cluster, leader, from);
  if (await leader.isAnswering()) throw new Error('The hidden leader did not hang.');
  return tookMs;
}

/** Hides the tabs behind `front`, and waits until a timer in each of them has stopped firing. */
async function throttle(tabs, front) {
  const startTimer = () => {
    globalThis.tickedAt = performance.now();
    setInterval(() => Object.assign(globalThis, { tickedAt: performance.now() }), 100);
  };
  const silenceMs = (tab) => tab.evaluate(() => performance.now() - globalThis.tickedAt);
  for (const tab of tabs) await tab.evaluate(startTimer);

  // A tab that was hidden right after loading sometimes keeps one timer a second, so try again.
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    for (const tab of [...tabs, front]) await tab.show();
    for (
      const endAt = performance.now() + ATTEMPT_MS;
      performance.now() < endAt;
      await sleep(250)
    ) {
      const silencesMs = await Promise.all(tabs.map(silenceMs));
      if (Math.min(...silencesMs) > THROTTLED_AFTER_MS) return;
    }
  }
  throw new Error(
    `Chromium did not throttle the tabs, though they were hidden ${MAX_ATTEMPTS} times.`,
  );
}
