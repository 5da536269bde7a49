import { createHmac, randomInt } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as datachannel from 'node-datachannel/polyfill';
import { expect, it, onTestFinished } from 'vitest';
import { coturn } from '../../../../test-support/network/programs.mjs';
import { Link } from '../../src/link.ts';

const SECRET = 'shared-with-coturn';

/** Starts coturn on a loopback address of its own, so that its port is free. Returns its URL. */
async function startTurn(): Promise<string> {
  const address = `127.${randomInt(1, 255)}.${randomInt(1, 255)}.1`;
  const folder = await mkdtemp(path.join(tmpdir(), 'doyen-turn-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const { kill } = await coturn.start([
    ...['-n', '--no-cli', '--no-tls', '--no-dtls', '--log-file=stdout'],
    ...['--use-auth-secret', `--static-auth-secret=${SECRET}`, '--realm=test'],
    ...[`--listening-ip=${address}`, `--relay-ip=${address}`],
    ...[`--pidfile=${folder}/turn.pid`, `--userdb=${folder}/turn.db`],
  ]);
  onTestFinished(kill);
  return `turn:${address}`;
}

it('W7b: node-datachannel gets a relay with a TURN username of the form expiry:user', async () => {
  const username = `${Math.floor(Date.now() / 1000) + 3600}:alice@example.com`;
  const credential = createHmac('sha1', SECRET).update(username).digest('base64');
  const url = await startTurn();
  // TURN providers list all of these, and node-datachannel supports only UDP.
  const urls = [url.replace('turn:', 'turns:'), `${url}?transport=tcp`, `${url}?transport=udp`];
  const server = { urls, username, credential };
  // Only trickled ones count: a distant server answers after the offer has been sent.
  const candidates: string[] = [];
  const ignore = () => undefined;
  const link = new Link(
    { initiator: true, rtc: datachannel, iceServers: async () => [server], binding: undefined },
    {
      signal: (signal) => {
        if (signal.type === 'candidate') candidates.push(signal.candidate.candidate);
      },
      open: ignore,
      message: ignore,
      unauthenticated: ignore,
      stalled: ignore,
      unreachable: ignore,
      down: ignore,
    },
  );
  onTestFinished(() => link.close(0));
  await expect.poll(() => candidates.join(), { timeout: 10_000 }).toContain('typ relay');
});
