import { once } from 'node:events';
import { get } from 'node:http';
import { afterEach, describe, expect, test } from 'vitest';
import { roomIdOf } from '../../src/index.ts';
import { RawSocket } from '../raw-socket.ts';
import type { Host } from './host.ts';
import type { OptionsName } from './options.ts';

const cookie = 'session=hush';

/** The part of the contract that covers cookie logins, and what the log says about a refusal. */
export function admissionContract(getHost: () => Host): void {
  const sockets: RawSocket[] = [];
  afterEach(() => {
    for (const { socket } of sockets.splice(0)) socket.terminate();
  });

  async function start(options: OptionsName) {
    const host = getHost();
    const url = `${await host.serve(options)}/rooms/${roomIdOf(crypto.randomUUID())}`;
    function open(headers: Record<string, string>): RawSocket {
      const raw = new RawSocket(url, { headers }, { isFrameEnough: host.isLateToHangUp });
      sockets.push(raw);
      return raw;
    }
    async function refuse(headers: Record<string, string>, hello = {}): Promise<void> {
      const raw = open(headers);
      await raw.waitFor('welcome');
      raw.send({ type: 'hello', ...hello });
      expect(await raw.closed).toBe(4401);
    }
    async function nextLine(): Promise<string> {
      const events: unknown[] = [];
      const count = async () => events.push(...(await host.hookCalls()));
      await expect.poll(count, { timeout: 10_000 }).toBe(1);
      return JSON.stringify(events[0]);
    }
    return { url, origin: `http://${new URL(url).host}`, open, refuse, nextLine };
  }

  describe('admission', () => {
    test("S23c: authorize receives the cookies of the server's own origin, and of a listed one", async () => {
      const { open, origin } = await start('cookie');
      const member = open({ origin, cookie });
      await member.enter();
      member.send({ type: 'renew' });
      await member.waitFor('renewed');

      const listed = await start('cookieListed');
      await listed.open({ origin: 'https://app.example', cookie }).enter();
      expect(await listed.open({ origin: 'https://other.example', cookie }).closed).toBe(1008);
    });

    test.for(['https://other.example', 'null', 'http://127.0.0.1:1'])(
      "S23c: a page from %s cannot use its visitor's credentials",
      async (origin) => {
        const { refuse, nextLine } = await start('cookie');
        await refuse({ origin, cookie, authorization: 'Basic hush' }, { token: 'hush' });
        const line = await nextLine();
        expect(JSON.parse(line)).toMatchObject({ detail: expect.stringContaining('withheld') });
        expect(line).not.toContain('hush');
      },
    );

    test('S29c: the log says why a login was refused, and which member it was', async () => {
      const { open, refuse, nextLine, origin } = await start('cookie');
      const refusal = { type: 'refused', code: 4401, reason: 'unauthorized' };
      await refuse({ cookie });
      const detail = 'it sent neither an Origin header nor a token';
      expect(JSON.parse(await nextLine())).toEqual({ ...refusal, detail });

      const { peer, resume } = await open({ origin, cookie }).enter();
      await refuse({ origin }, { resume });
      expect(JSON.parse(await nextLine())).toEqual({
        ...refusal,
        peer,
        detail: 'authorize denied it; it sent no token and no cookie',
      });
    });

    test('S29d: a forged origin is logged as short, printable text', async () => {
      const { open, nextLine } = await start('logged');
      await open({ origin: `https://a\t\u0085\u009b"}${'x'.repeat(900)}` }).closed;
      const line = await nextLine();
      expect(JSON.parse(line).origin).toMatch(/^https:\/\/a[ -~]+$/);
      expect(line.length).toBeLessThan(250);
    });

    test('S29d: a request that has lost its Upgrade header is logged', async () => {
      const { url, nextLine } = await start('logged');
      const origin = 'https://app.example';
      const request = get(url.replace('ws', 'http'), { headers: { origin, cookie }, agent: false });
      const [response] = await once(request, 'response');
      response.resume();
      expect(JSON.parse(await nextLine())).toEqual({
        type: 'refused',
        reason: 'no upgrade',
        origin,
        detail: expect.stringContaining('Upgrade'),
      });
    });
  });
}
