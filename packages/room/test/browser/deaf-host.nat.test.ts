import { chromium } from 'playwright-core';
import { expect, it, onTestFinished } from 'vitest';
import { Network, TURN_SERVER } from '../../../../test-support/network/network.mjs';
import { canCreateNamespaces } from '../../../../test-support/network/programs.mjs';
import { bundleApp, Site } from '../../../../test-support/site.ts';

const [HOST, GUEST] = [1, 2];

it.runIf(canCreateNamespaces)(
  'M17a: a room of two replaces a leader that cannot receive',
  async () => {
    const network = new Network();
    onTestFinished(network.close);
    for (const id of [HOST, GUEST]) network.addHost(id);
    const turn = await network.startTurn();
    onTestFinished(() => turn.kill());
    const site = await Site.listen(
      await bundleApp(new URL('laptop-app.ts', import.meta.url)),
      network,
    );
    onTestFinished(() => site.close());
    site.startSignaling({ iceServers: [TURN_SERVER] });
    const join = async (id: number) => {
      const browser = await chromium.launch(network.chromiumOptions(id));
      onTestFinished(() => browser.close());
      const tab = await browser.newPage();
      await tab.goto(site.origin);
      await tab.evaluate(`app.join(${JSON.stringify(site.signaling)})`);
      return tab;
    };
    const [host, guest] = [await join(HOST), await join(GUEST)];
    await expect.poll(() => host.evaluate('app.memberCount()'), { timeout: 30_000 }).toBe(2);
    expect(await guest.evaluate('app.add()')).toBe(1);
    expect(await host.evaluate('app.isLeader()')).toBe(true);

    network.dropInbound(HOST, ['udp', 'tcp']);
    await Promise.all([host, guest].map((tab) => tab.evaluate('app.add()')));

    network.dropInbound(HOST, []);
    const counts = () => Promise.all([host, guest].map((tab) => tab.evaluate('app.count()')));
    await expect.poll(counts, { timeout: 40_000 }).toEqual([3, 3]);
  },
  120_000,
);
