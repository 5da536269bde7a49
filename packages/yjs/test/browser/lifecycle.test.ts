import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import {
  type Chromium,
  launchChromium,
  type Tab,
} from '../../../../test-support/browsers/lifecycle-chromium.ts';
import type { Site } from '../../../../test-support/site.ts';
import type { TestPage } from './app/main.ts';
import { eventually, Meeting } from './meeting.ts';
import { AWAY, serveApp } from './serve-app.ts';

declare const page: TestPage;

describe('suspended tabs', { timeout: 150_000 }, () => {
  let server: Site;
  let browser: Chromium;
  let meeting: Meeting<Tab>;

  beforeAll(async () => {
    server = await serveApp();
    browser = await launchChromium({ throttleAfterS: 600 });
  });

  afterAll(async () => {
    await browser?.close();
    await server?.close();
  });

  afterEach(async () => {
    await browser.closeTabs();
    expect(browser.pageErrors.splice(0)).toEqual([]);
  });

  /** Opens three synced tabs in one window. The first is the leader and is hidden. */
  async function openThree(): Promise<readonly [one: Tab, two: Tab]> {
    meeting = new Meeting();
    const one = await enter('one');
    await meeting.leader();
    const two = await enter('two', one);
    await enter('three', one);
    expect(await meeting.leader()).toBe('one');
    await meeting.write('one', '<one>');
    await meeting.share(['<one>']);
    expect(await one.page.evaluate(() => page.writeAsLeader())).toBe('admitted 1');
    return [one, two];
  }

  async function enter(name: string, beside?: Tab): Promise<Tab> {
    const tab = await browser.open(server.origin, beside);
    await tab.until(() => 'page' in globalThis);
    await meeting.enter(name, tab);
    return tab;
  }

  /**
   * Writes in the remaining tabs, and waits until they have a new leader and each other's edits.
   */
  async function untilFailover(...pieces: readonly string[]): Promise<string> {
    const others = ['two', 'three'];
    for (const name of others) await meeting.write(name, `<${name}>`);
    const successor = await meeting.leader(others);
    await meeting.share(['<one>', '<two>', '<three>', ...pieces], others);
    const asLeader = await meeting.at(successor).page.evaluate(() => page.writeAsLeader());
    expect(asLeader).toMatch(/^admitted/);
    return successor;
  }

  /** Asserts that the old leader is a fenced follower. */
  async function expectDeposed(
    one: Tab,
    successor: string,
    ...pieces: readonly string[]
  ): Promise<void> {
    expect(await one.page.evaluate(() => page.writeAsLeader())).toBe('stale 1');
    expect(await meeting.leader()).toBe(successor);
    await meeting.share(['<one>', '<two>', '<three>', ...pieces]);
    await expectToSync('one', successor);
    expect(await one.page.evaluate(() => page.log)).toContain('end 1 false');
  }

  /** Asserts that edits travel in both directions. */
  async function expectToSync(...names: readonly string[]): Promise<void> {
    for (const name of names) await meeting.write(name, `<${name}-again>`);
    await meeting.share(names.map((name) => `<${name}-again>`));
  }

  it('B2, B5, X2, Y2: a frozen leader is replaced and resumes as a follower', async () => {
    const [one] = await openThree();
    await meeting.write('one', '<one-last>');
    await one.freeze();
    const successor = await untilFailover('<one-last>');
    await one.thaw();
    await expectDeposed(one, successor, '<one-last>');
  });

  it('B2, B5, Y2: a new tab takes over from a frozen lone leader and gets its text once it resumes', async () => {
    meeting = new Meeting();
    const one = await enter('one');
    await meeting.leader();
    await meeting.write('one', '<one>');
    await one.hide();
    await one.freeze();
    await enter('late', one);
    expect(await meeting.leader(['late'])).toBe('late');
    await meeting.write('late', '<late>');
    await meeting.share(['<late>'], ['late']);
    await one.thaw();
    expect(await meeting.leader()).toBe('late');
    await expectToSync('one', 'late');
    await meeting.share(['<one>', '<late>']);
  });

  it('B7, X2, Y2: a hung leader is replaced and fenced, and its last edit survives', async () => {
    const [one] = await openThree();
    const hanging = one.page.evaluate(() => page.hang(15_000, '<one-last>'));
    // Keep a "tab closed" rejection from masking an earlier failure.
    hanging.catch(() => undefined);
    const successor = await untilFailover();
    expect(await hanging).toBe(false);
    await expectDeposed(one, successor, '<one-last>');
  });

  it('B2, B5, Y2: leaders and followers resync after returning from the back/forward cache', async () => {
    const [one] = await openThree();
    await one.page.goto(server.origin + AWAY);
    const successor = await untilFailover();
    await one.page.goBack();
    await eventually(() => one.page.evaluate(() => page.restored), 1, 'comes out of the cache');
    await expectDeposed(one, successor);
    // Repeat as a follower.
    await one.page.goto(server.origin + AWAY);
    await meeting.write(successor, '<successor-alone>');
    await one.page.goBack();
    await eventually(() => one.page.evaluate(() => page.restored), 2, 'comes out of the cache');
    await meeting.share(['<successor-alone>']);
    expect(await meeting.leader()).toBe(successor);
  });
});

describe('hidden tabs throttled to one timer per minute', { timeout: 150_000 }, () => {
  let server: Site;
  let browser: Chromium;
  let meeting: Meeting<Tab>;

  beforeAll(async () => {
    server = await serveApp();
    meeting = new Meeting();
    browser = await launchChromium();
  });

  afterAll(async () => {
    await browser?.close();
    await server?.close();
  });

  it('B3, Y2: edits propagate promptly, even after the leader is killed', async () => {
    let cover: Tab | undefined;
    for (const name of ['one', 'two', 'three']) {
      cover = await browser.open(server.origin, cover);
      await cover.until(() => 'page' in globalThis);
      await cover.tick();
      await meeting.enter(name, cover);
      expect(await meeting.leader()).toBe('one');
    }
    await cover?.hide();
    expect(await meeting.leader()).toBe('one');
    for (const name of meeting.names) await meeting.at(name).untilThrottled();
    for (const name of meeting.names) await writeInTime(name, `<${name}>`);
    await meeting.lose('one').kill();
    for (const name of meeting.names) await writeInTime(name, `<${name}-after>`);
    expect(browser.pageErrors).toEqual([]);
  });

  async function writeInTime(name: string, piece: string): Promise<void> {
    const beganMs = performance.now();
    await meeting.write(name, piece);
    await meeting.share([piece]);
    expect(performance.now() - beganMs).toBeLessThan(EVERYWHERE_MS);
  }
});

/** Only a throttled timer, which fires once a minute, could delay edits in a row this long. */
const EVERYWHERE_MS = 25_000;
