import { describe, expect, type TestContext, test, vi } from 'vitest';
import { repeatIf } from '../../../../test-support/repeats.ts';
import { roomIdOf } from '../../src/index.ts';
import type { SignalingClient } from '../../src/internal.ts';
import { hasConverged } from '../converged.ts';
import type { ClientName } from '../hosts/backplanes.ts';
import { until, untilFetched } from '../once.ts';
import { Deployment, type Instance } from './deployment.ts';

// These tests kill, pause and restart real brokers and processes. They share nothing and mostly
// wait, so they run concurrently.

/** Generous, for busy machines. The virtual-time tests check the actual timing. */
const CONVERGE_MS = 30_000;
vi.setConfig({ testTimeout: 120_000 });

async function deploy(
  { onTestFinished }: TestContext,
  client: ClientName,
  count: number,
): Promise<Deployment> {
  const deployment = await Deployment.start(client, count);
  onTestFinished(() => deployment.close());
  return deployment;
}

/** Creates enough rooms for every instance to own some, each with one client per instance. */
async function fill(deployment: Deployment): Promise<SignalingClient[][]> {
  const rooms = Array.from({ length: 12 }, (_, index) => {
    const room = roomIdOf(`room ${index}`);
    return deployment.instances.map(() => deployment.connect(room));
  });
  await until(() => rooms.every(hasConverged), CONVERGE_MS);
  return rooms;
}

const twoAtEach = (deployment: Deployment, name: string): SignalingClient[] =>
  [...deployment.instances, ...deployment.instances].map((instance) =>
    deployment.connect(roomIdOf(name), instance),
  );

describe.concurrent.each(['redis', 'ioredis', 'nats'] as const)('with the %s client', (client) => {
  test.concurrent('S5, S13: instances keep serving during a broker outage, and rooms merge afterward', async (context) => {
    const deployment = await deploy(context, client, 2);
    const rooms = await fill(deployment);
    await deployment.broker.kill();
    const readiness = () => Promise.all(deployment.instances.map((each) => each.readiness()));
    await untilFetched(
      async () => (await readiness()).every(({ code }) => code === 503),
      CONVERGE_MS,
    );
    expect((await readiness())[0]?.status).toMatch(/^the backplane has been silent for \d+ s/);
    const late = twoAtEach(deployment, 'late');
    await until(() => late.every(({ peers }) => peers.size === 1));
    await deployment.broker.start();
    await until(() => [...rooms, late].every(hasConverged), CONVERGE_MS);
    await deployment.agreed();
  });

  test.concurrent(
    'S14: namespaces on the same broker are isolated',
    repeatIf(client === 'ioredis'),
    async (context) => {
      const deployment = await deploy(context, client, 1);
      const [ours] = deployment.instances as [Instance];
      const theirs = await deployment.add('another');
      const clients = twoAtEach(deployment, 'same name');
      await until(() => clients.every(({ peers }) => peers.size === 1), CONVERGE_MS);
      for (const instance of [ours, theirs])
        expect(await instance.readiness()).toMatchObject({ code: 200, instances: 1 });
      expect(clients.map(({ peers }) => peers.size)).toEqual([1, 1, 1, 1]);
    },
  );
});

test.concurrent('S5, S6: rooms and clients fail over when an instance crashes', async (context) => {
  const deployment = await deploy(context, 'redis', 3);
  const rooms = await fill(deployment);
  const [victim] = deployment.instances as [Instance];
  deployment.remove(victim);
  await victim.signal('SIGKILL');
  await until(() => rooms.every(hasConverged), CONVERGE_MS);
});

test.concurrent('S5: a paused instance is dropped, and rejoins when it resumes', async (context) => {
  const deployment = await deploy(context, 'redis', 2);
  const rooms = await fill(deployment);
  const [sleeper, other] = deployment.instances as [Instance, Instance];
  await sleeper.signal('SIGSTOP');
  await untilFetched(async () => (await other.readiness()).instances === 1, CONVERGE_MS);
  await sleeper.signal('SIGCONT');
  await deployment.agreed();
  await until(() => rooms.every(hasConverged), CONVERGE_MS);
});

test.concurrent('S16: a rolling restart keeps clients together', async (context) => {
  const deployment = await deploy(context, 'redis', 2);
  const rooms = await fill(deployment);
  for (const old of [...deployment.instances]) {
    await deployment.add();
    await deployment.agreed();
    deployment.remove(old);
    await old.signal('SIGTERM');
    await until(() => rooms.every(hasConverged), CONVERGE_MS);
  }
});

test.concurrent('S8: garbage on a real broker does not separate clients', async (context) => {
  const deployment = await deploy(context, 'redis', 2);
  const rooms = await fill(deployment);
  const rogue = await deployment.broker.backplane();
  const channel = 'doyen.signaling.v1.default';
  const beats: string[] = [];
  const listening = new AbortController();
  await rogue.subscribe([`${channel}.all`], (text) => beats.push(text), listening.signal);
  await until(() => beats.length >= 4);
  listening.abort();
  for (const beat of beats.slice(0, 4)) {
    // Replays each heartbeat, intact and truncated, along with junk, to all instances and to its
    // sender.
    const { from } = JSON.parse(beat);
    for (const text of [beat, beat.slice(0, -9), '', '{"type":"open"}', '\0'.repeat(2_000_000)])
      for (const to of ['all', from]) await rogue.publish(`${channel}.${to}`, text);
  }
  rooms[0]?.push(deployment.connect(roomIdOf('room 0')));
  await until(() => rooms.every(hasConverged), CONVERGE_MS);
  await deployment.agreed();
});
