// A user types and leaves while the leader cannot pass the edits on. A plain socket is the control.

import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { repeatIf } from '../../../../../test-support/repeats.ts';
import type { ServerKind } from '../servers.ts';
import type { app as pageApp } from './app.ts';
import { EVENTUALLY, type Office } from './office.ts';

declare const app: typeof pageApp;

export function describeLastEdits(
  start: () => Promise<Office>,
  isShared: boolean,
  kind: ServerKind,
): void {
  const onSecondServer = repeatIf(kind !== 'y-websocket');

  async function openTwo() {
    const office = await start();
    const [first, second] = [await office.open('first'), await office.open('second')];
    await office.untilSockets(isShared ? 1 : 2);
    const text = (await office.server.document(second.entry.room)).getText('text');
    return { office, first, second, saved: () => text.toString() };
  }

  it.each(['hangs', 'closes'] as const)(
    'Y44: the last edits of a closed document arrive, although the first tab %s',
    async (fault) => {
      const { office, first, second, saved } = await openTwo();
      if (fault === 'hangs') {
        await first.tab.stop();
      } else {
        // The next connection never gets as far as a handshake, so the exit falls inside the move.
        const next = office.server.connectionCount + 1;
        office.server.intercept = () => office.server.connectionCount !== next;
        await first.tab.close();
        if (isShared) await expect.poll(() => office.server.connectionCount, EVENTUALLY).toBe(next);
      }

      await second.run(typeAndLeave);
      await expect.poll(saved, EVENTUALLY).toBe('ab');
      if (fault === 'hangs') first.tab.resume();
    },
  );

  // Only Hocuspocus logs in again when its socket moves.
  if (kind !== 'y-websocket') {
    it('Y44: the last edits of a closed document arrive, although another tab reopens one', async () => {
      const { office, first, second, saved } = await openTwo();
      // The next token never arrives, so the exit falls inside the move.
      await second.run((room) => app.at(room).setToken(new Promise(() => undefined) as never));
      const options = { tab: first.tab, room: 'reopened', sessionAwareness: false };
      await (await office.open('first', options)).run((room) => app.at(room).destroy());
      await office.open('first', options);
      await office.untilSockets(isShared ? 1 : 2);

      await second.run(typeAndLeave);
      await expect.poll(saved, EVENTUALLY).toBe('ab');
    });
  }

  it('Y44: twelve ordinary exits open no connection', async () => {
    const { office, second } = await openTwo();
    for (let visit = 0; visit < 12; visit++) {
      const room = `visit-${visit}`;
      const writer = await office.begin('second', { tab: second.tab, room });
      await writer.until({ isSaved: true });
      const count = office.server.connectionCount;

      await writer.run(typeAndLeave);
      const text = (await office.server.document(room)).getText('text');
      await expect.poll(() => text.toString(), EVENTUALLY).toBe('ab');
      // The last wait is longer than the one for the leader's confirmation.
      await sleep(visit === 11 ? 1000 : 0);
      expect(office.server.connectionCount).toBe(count);
    }
  });

  it.each(['just', 'long'])(
    "Y44a: Ann's last edits are not sent with Bob's cookie, if the first tab has %s been silent",
    onSecondServer,
    async (silence) => {
      const office = await start();
      const first = await office.open('first');
      const ann = await office.open('ann', { tab: await office.newPatientTab() });
      await office.untilSockets(isShared ? 1 : 2);
      const text = (await office.server.document(ann.entry.room)).getText('text');
      const count = office.server.connectionCount;
      await first.tab.stop();
      if (silence === 'long') {
        await ann.tryToWrite('a');
        await expect.poll(() => ann.run(wouldPrompt), EVENTUALLY).toBe(isShared);
      }

      await ann.run((room) => {
        app.at(room).write('b');
        app.at(room).destroy();
        Reflect.set(document, 'cookie', 'login=bob');
        app.sharedSocket('y-websocket', { user: 'bob' });
      });
      await sleep(1000);
      const all = silence === 'long' ? 'ab' : 'b';
      expect(text.toString()).toBe(isShared ? '' : all);
      if (silence === 'just') expect(office.server.connectionCount).toBe(count);
      const outcome = () => ann.run(() => app.warnings.join());
      if (isShared) await expect.poll(outcome, EVENTUALLY).toContain('another user has logged in');

      // The first tab still has Ann's connection, and passes her edits on when it wakes.
      first.tab.resume();
      await expect.poll(() => text.toString(), EVENTUALLY).toBe(all);
    },
  );

  it(
    "Y44b: Ann's last edits arrive, although her page has a second account open",
    onSecondServer,
    async () => {
      const { office, first, second, saved } = await openTwo();
      const other = await start();
      const elsewhere = { tab: second.tab, room: 'other', user: 'bob', url: other.server.url };
      await (await office.begin('bob', elsewhere)).until({ isSaved: true });

      await first.tab.stop();
      await second.run(typeAndLeave);
      await expect.poll(saved, EVENTUALLY).toBe('ab');
      first.tab.resume();
    },
  );

  it('Y44a: edits that the server has refused are not sent with the next login', async () => {
    const { office, second } = await openTwo();
    office.server.judge = ({ cookie }) => (cookie === 'login=bob' ? 'write' : 'deny');
    const refused = await office.begin('second', { tab: second.tab, room: 'refused' });
    await refused.until({ refusalCount: 1 });
    await refused.tryToWrite('x');
    expect(await refused.run(wouldPrompt)).toBe(false);

    await refused.run(() => Reflect.set(document, 'cookie', 'login=bob'));
    await refused.run(typeAndLeave);
    await sleep(1000);
    expect((await office.server.document('refused')).getText('text').toString()).toBe('');
  });

  it(
    'Y45: while the first tab hangs, only a page with edits on their way prompts',
    onSecondServer,
    async () => {
      const { office, first, second } = await openTwo();
      const reader = await office.open('reader', { tab: await office.newPatientTab() });
      const author = await office.open('author', { tab: await office.newPatientTab() });
      await second.tab.close();
      await first.tab.stop();

      await author.tryToWrite('a');
      await expect.poll(() => author.run(wouldPrompt), EVENTUALLY).toBe(isShared);
      expect(await reader.run(wouldPrompt)).toBe(false);

      first.tab.resume();
      await expect.poll(() => author.run(wouldPrompt), EVENTUALLY).toBe(false);
      await (await office.colleague(author)).until({ letters: 'a' });
    },
  );
}

/** Runs in the page. */
function typeAndLeave(room: string): void {
  for (const letter of 'ab') app.at(room).write(letter);
  app.at(room).destroy();
}

/** Runs in the page. */
function wouldPrompt(): boolean {
  return !dispatchEvent(new Event('beforeunload', { cancelable: true }));
}
