// The simulator tests how long each of these stories takes.
import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import {
  Deployment,
  TURN_ADDRESS,
  TURN_SECRET,
} from '../../../../test-support/deployment/deployment.mjs';
import type { Device } from '../../../../test-support/deployment/device.mjs';
import { addressOf, type Nat } from '../../../../test-support/network/network.mjs';
import { canCreateNamespaces } from '../../../../test-support/network/programs.mjs';
import { Site } from '../../../../test-support/site.ts';

const EVENTUALLY = { timeout: 30_000 };
const TOGETHER = { status: 'connected', online: 2, unreachable: 0 };
const WAITING = { status: 'provisional', online: 1, unreachable: 1 };

const viewOf = (device: Device) =>
  device.evaluate(
    '({ status: room.status, online: room.online.length, unreachable: room.unreachable })',
  );
const routesOf = (device: Device) =>
  device.evaluate('room.node.inspect().members.flatMap(({ route }) => route ?? [])');

/** The guest can only know that the seat is taken if it has reached the host. */
async function meet(host: Device, guest: Device): Promise<void> {
  expect(await host.joinRoom()).toBe('bought');
  expect(await guest.joinRoom()).toBe('Seat taken');
  await expectTogether(host, guest);
}

async function expectTogether(...devices: Device[]): Promise<void> {
  for (const device of devices)
    await expect.poll(() => viewOf(device), EVENTUALLY).toEqual(TOGETHER);
}

describe.runIf(canCreateNamespaces)("the README's code and command", { timeout: 120_000 }, () => {
  let deployment: Deployment;
  let host: Device;
  let guest: Device;

  // Launching a browser costs more than most of these tests, so they share two.
  beforeAll(async () => {
    deployment = new Deployment();
    await deployment.start();
    [host, guest] = await Promise.all([deployment.addDevice(), deployment.addDevice()]);
  });

  beforeEach(async () => {
    setNats('home', 'home');
    await Promise.all([host.reset(), guest.reset()]);
  });

  afterAll(() => deployment.close());

  function setNats(ofHost: Nat, ofGuest: Nat): void {
    deployment.network.setNat(host.host, ofHost);
    deployment.network.setNat(guest.host, ofGuest);
  }

  /** Also unlocks when the test ends, so that a failure does not hang the tests after it. */
  async function lockHost(how: 'frozen' | 'suspended') {
    const unlock = await host.lock(how);
    onTestFinished(unlock);
    return unlock;
  }

  describe('between two homes', () => {
    beforeEach(() => deployment.startSignaling());

    it('W15: a seat is sold once and the job runs once, through the named STUN server', async () => {
      await meet(host, guest);
      await expect.poll(() => routesOf(guest), EVENTUALLY).toEqual(['WebRTC']);
      expect(await guest.evaluate('[...statuses]')).toEqual(['connected']);

      await host.startJob();
      await host.until('hasCheckedMail');
      await guest.startJob();
      expect(await guest.evaluate('leadership.isSelf || hasCheckedMail')).toBe(false);
      expect([...host.log, ...guest.log]).toEqual([]);
    });

    it.each(['frozen', 'suspended'] as const)(
      'M22, W5g: the guest carries on while the host is %s, and nothing is logged',
      async (how) => {
        await meet(host, guest);
        await guest.evaluate('startBuying()');
        const unlock = await lockHost(how);
        await Promise.all([guest.evaluate('stopBuying()'), setTimeout(8_000)]);

        await unlock();
        await guest.buyUntilSeenBy(host);
        await expectTogether(host, guest);
        expect([...host.log, ...guest.log]).toEqual([]);
      },
    );

    it('W17: a guest that leaves a dead network is back in the room', async () => {
      await meet(host, guest);
      await guest.move(6_000);
      await host.buyUntilSeenBy(guest);
      await expectTogether(host, guest);
    });

    it('R24: a guest who opens an invitation is provisional until the host returns', async () => {
      await host.joinRoom();
      const unlock = await lockHost('suspended');
      await guest.joinRoom();
      expect(await viewOf(guest)).toEqual(WAITING);
      expect(await guest.evaluate('[...statuses]')).not.toContain('connected');

      await unlock();
      await expectTogether(host, guest);
      await expect.poll(() => guest.evaluate('notices'), EVENTUALLY).toEqual(['Check your seats']);
    });
  });

  it('W15: an unreachable STUN server does not delay peers behind one NAT', async () => {
    await deployment.startSignaling(['--stun', `stun:${addressOf(254)}`]);
    const neighbor = await deployment.addBrowser(host.host);
    onTestFinished(() => neighbor.close());
    await host.joinRoom();
    // Chromium keeps asking a STUN server for 40 s, by when the neighbor would have bought alone.
    expect(await neighbor.joinRoom()).toBe('Seat taken');
    expect([...host.log, ...neighbor.log]).toEqual([]);
  });

  it('S31: with --turn, a symmetric NAT reaches an office that blocks UDP', async () => {
    await deployment.startSignaling(['--turn', TURN_ADDRESS], { TURN_SECRET });
    setNats('symmetric', 'office');
    await meet(host, guest);
    for (const device of [host, guest])
      await expect.poll(() => routesOf(device), EVENTUALLY).toEqual(['TURN']);
    await guest.until('room.node.inspect().members.some(({ rttMs }) => rttMs > 0)');
    expect([...host.log, ...guest.log]).toEqual([]);
  });

  it('S31: with --turn, a home that needs no relay reaches a guest who does', async () => {
    await deployment.startSignaling(['--turn', TURN_ADDRESS], { TURN_SECRET });
    setNats('home', 'office');
    await meet(host, guest);
    for (const device of [host, guest])
      await expect.poll(() => routesOf(device), EVENTUALLY).toEqual(['TURN']);
    expect([...host.log, ...guest.log]).toEqual([]);
  });

  it('S31: with --turn, two homes still connect directly', async () => {
    await deployment.startSignaling(['--turn', TURN_ADDRESS], { TURN_SECRET });
    await meet(host, guest);
    await expect.poll(() => routesOf(guest), EVENTUALLY).toEqual(['WebRTC']);
    expect([...host.log, ...guest.log]).toEqual([]);
  });

  it('R24, W12: without TURN, guests who need it are provisional and learn why', async () => {
    await deployment.startSignaling();
    setNats('home', 'symmetric');
    const symmetric = guest;
    const office = await deployment.addDevice('office');
    onTestFinished(() => office.close());
    await host.joinRoom();
    await Promise.all([symmetric.joinRoom(), office.joinRoom()]);
    for (const device of [symmetric, office]) {
      await expect.poll(() => viewOf(device), EVENTUALLY).toEqual({ ...WAITING, unreachable: 2 });
      expect(await device.evaluate('[...statuses]')).not.toContain('connected');
    }
    expect(symmetric.log).toContainEqual(
      expect.stringMatching(/peer-unreachable.*no direct route.*--turn/),
    );
    expect(office.log).toContainEqual(
      expect.stringMatching(/peer-unreachable.*STUN server did not answer/),
    );
  });

  it('W12: rejected TURN credentials are reported', async () => {
    await deployment.startSignaling(['--turn', TURN_ADDRESS], {
      TURN_SECRET: 'not-what-coturn-has',
    });
    setNats('home', 'symmetric');
    await host.joinRoom();
    await guest.evaluate(`void import('/room.js')`);
    await expect
      .poll(() => guest.log.join(), { timeout: 10_000 })
      .toMatch(/ice-servers-failed.*credentials/);
    // A credential is an HMAC-SHA1 in base64.
    expect(guest.log.join()).not.toMatch(/[\w+/]{27}=/);
  });

  it('W16: a link is repaired after its TURN credentials have expired', async () => {
    // The command has no flag for the lifetime.
    const turn = { urls: [`turn:${TURN_ADDRESS}`], secret: TURN_SECRET, lifetimeMs: 6_000 };
    const site = await Site.listen(undefined, deployment.network);
    onTestFinished(() => site.close());
    site.startSignaling({ origins: '*', turn });
    deployment.signaling = site.signaling;
    setNats('symmetric', 'symmetric');
    await meet(host, guest);
    await setTimeout(turn.lifetimeMs + 2_000);

    // This breaks the link but not signaling, where reconnecting would bring new credentials
    // anyway.
    await deployment.restartTurn();
    await host.buyUntilSeenBy(guest);
    await expectTogether(host, guest);
  });
});
