// The CPU time of editing a room that holds one wide record. The contenders take turns,
// and their first round is a warm-up. deploys.mjs restarts a server that has many such boards.
import { randomUUID } from 'node:crypto';
import { createSignalingServer } from '@doyen/signaling/node';
import { row, spread, table } from './statistics.mjs';
import { launchBrowser } from './tabs/browser.mjs';
import { openSite } from './tabs/site.mjs';
import { until } from './until.mjs';

const FULL = { rounds: 5, sizes: [200, 2000, 10_000], moves: 20 };
const SMOKE = { rounds: 1, sizes: [10], moves: 1 };

/** Two devices in Chromium share a board. The first one hosts it, and moves the cards. */
export async function run({ isSmoke }) {
  const { sizes, ...plan } = isSmoke ? SMOKE : FULL;
  const site = await openSite();
  const server = createSignalingServer({ origins: [new URL(site.url('board')).origin] });
  try {
    const { port } = await server.listen({ port: 0 });
    const signaling = `ws://127.0.0.1:${port}/v1`;

    table(["host's CPU per move, ms", 'Doyen', 'Y.Map'], []);
    for (const cards of sizes) {
      const urls = [
        site.url('board', { cluster: randomUUID(), signaling }),
        site.url('board', { cluster: randomUUID() }),
      ];
      row([`${spread([cards])} cards`, ...(await measureMoves(urls, cards, plan))]);
    }
  } finally {
    await Promise.all([server.close(), site.close()]);
  }
}

async function measureMoves(urls, cards, { rounds, moves }) {
  const browser = await launchBrowser();
  try {
    const hosts = [];
    for (const url of urls) hosts.push(await openBoard(browser, url, cards));

    return await measureInTurns(hosts, rounds, async (host) => {
      const work = () => host.evaluate((plan) => globalThis.bench.move(plan), { moves, cards });
      return (await host.mainThreadMs(work)) / moves;
    });
  } finally {
    await browser.close();
  }
}

/** Returns the host, once its guest has the cards too. */
async function openBoard(browser, url, cards) {
  const host = await browser.openDevice(url);
  await host.evaluate(() => globalThis.bench.open());
  await host.evaluate((count) => globalThis.bench.addCards(count), cards);

  const guest = await browser.openDevice(url);
  await guest.evaluate(() => globalThis.bench.open());
  await until(() => guest.evaluate((count) => globalThis.bench.size() === count, cards));
  return host;
}

/** Returns a table cell for each contender. */
async function measureInTurns(contenders, rounds, measure) {
  const samples = contenders.map(() => []);
  for (let round = 0; round <= rounds; round += 1) {
    for (const [index, contender] of contenders.entries()) {
      samples[index].push(await measure(contender));
    }
  }
  return samples.map((values) => spread(values.slice(1), 1));
}
