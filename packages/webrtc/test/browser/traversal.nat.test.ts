import { type Browser, chromium, type Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { Network, NO_MDNS, TURN_SERVER } from '../../../../test-support/network/network.mjs';
import { canCreateNamespaces } from '../../../../test-support/network/programs.mjs';
import type { Site } from '../../../../test-support/site.ts';
import type { TestMember, TestPage } from './app/main.ts';
import { serveApp } from './serve-app.ts';

declare const page: TestPage;
declare const member: TestMember;

const [HOST, GUEST] = [1, 2];

describe.runIf(canCreateNamespaces)('two browsers behind symmetric NATs, with coturn', () => {
  const browsers: Browser[] = [];
  let network: Network;
  let site: Site;
  let turn: { kill(): Promise<void> };
  let host: Page;
  let guest: Page;

  beforeAll(async () => {
    network = new Network();
    for (const id of [HOST, GUEST]) network.addHostBehindNat(id);
    [site, turn] = await Promise.all([serveApp(network), network.startTurn()]);
    for (const id of [HOST, GUEST])
      browsers.push(await chromium.launch(network.chromiumOptions(id)));
  });

  afterAll(async () => {
    await Promise.allSettled([...browsers.map((browser) => browser.close()), turn?.kill()]);
    network?.close();
    await site?.close();
  });

  beforeEach(async ({ task }) => {
    const start = async (browser: Browser, id: string) => {
      const tab = await browser.newPage();
      await tab.goto(site.origin);
      const options = { signaling: site.signaling, iceServers: [TURN_SERVER] };
      await tab.evaluate((given) => page.start(given), { ...options, cluster: task.id, id });
      return tab;
    };
    host = await start(browsers[0] as Browser, 'host');
    guest = await start(browsers[1] as Browser, 'guest');
    await expect.poll(askLeader, { timeout: 30_000 }).toBe('host');
  });

  afterEach(() => Promise.all([host.close(), guest.close()]));

  const askLeader = () => guest.evaluate(() => member.api.leaderId());
  const changes = () => Promise.all([host, guest].map((tab) => tab.evaluate(() => member.changes)));

  async function restartTurn(): Promise<void> {
    await turn.kill();
    turn = await network.startTurn();
  }

  it.each([
    ['a TURN restart', restartTurn],
    ['a new NAT address for the guest', () => network.changeNatAddress(GUEST)],
    ['a new NAT address for the host', () => network.changeNatAddress(HOST)],
  ])('W10: calls resume under the same leader after %s', async (_, breakPath) => {
    const before = await changes();
    await breakPath();
    expect(await askLeader()).toBe('host');
    expect(await changes()).toEqual(before);
  });
});

describe.runIf(canCreateNamespaces)('two browsers with public addresses, with coturn', () => {
  const GUEST_ADDRESS = `198.18.${GUEST}.2`;
  const browsers: Browser[] = [];
  let network: Network;
  let site: Site;
  let turn: { kill(): Promise<void> };

  beforeAll(async () => {
    network = new Network();
    for (const id of [HOST, GUEST]) network.addHost(id);
    [site, turn] = await Promise.all([serveApp(network), network.startTurn()]);
    for (const id of [HOST, GUEST])
      browsers.push(await chromium.launch(network.chromiumOptions(id, NO_MDNS)));
  });

  afterAll(async () => {
    await Promise.allSettled([...browsers.map((browser) => browser.close()), turn?.kill()]);
    network?.close();
    await site?.close();
  });

  /**
   * Returns the signals that an ordinary host receives, and how many packets come from the guest's
   * address.
   */
  async function observeGuest(iceTransportPolicy: 'all' | 'relay') {
    const countPackets = network.countPackets(HOST, GUEST_ADDRESS);
    const [host, guest] = (await Promise.all(browsers.map((one) => one.newPage()))) as [Page, Page];
    const signals: string[] = [];
    host.on('websocket', (socket) =>
      socket.on('framereceived', ({ payload }) => signals.push(String(payload))),
    );
    const options = {
      signaling: site.signaling,
      iceServers: [TURN_SERVER],
      cluster: iceTransportPolicy,
    };
    await Promise.all([host.goto(site.origin), guest.goto(site.origin)]);
    await host.evaluate((given) => page.start({ ...given, id: 'host' }), options);
    await guest.evaluate((given) => page.start({ ...given, id: 'guest' }), {
      ...options,
      iceTransportPolicy,
    });
    const askLeader = () => guest.evaluate(() => member.api.leaderId());
    await expect.poll(askLeader, { timeout: 30_000 }).toBe('host');
    await Promise.all([host.close(), guest.close()]);
    return { signals: signals.join(), packets: countPackets() };
  }

  it("W13: with the relay policy, a peer learns only the TURN server's address", async () => {
    const { signals, packets } = await observeGuest('relay');
    expect(packets).toBe(0);
    expect(signals).toContain('typ relay');
    expect(signals).not.toMatch(/typ (host|srflx|prflx)/);
    expect(signals).not.toContain(GUEST_ADDRESS);
  });

  // Runs last, because its closing connection could send packets into the next test.
  it('W13: by default, a peer learns the address', async () => {
    const { signals, packets } = await observeGuest('all');
    expect(signals).toContain(GUEST_ADDRESS);
    expect(packets).toBeGreaterThan(0);
  });
});
