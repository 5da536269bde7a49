import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { systemPlatform } from '../../../src/platform/system-platform.ts';
import type { BroadcastChannelOptions, Lane } from '../../../src/transport/index.ts';
import { type Actor, elapse, startActor, turns } from './link-actor.ts';
import { VirtualLocks } from './virtual-locks.ts';

describe('links to a page in print()', () => {
  const actors: Actor[] = [];
  let browser: VirtualLocks;
  let cluster = 0;

  beforeEach(() => {
    browser = new VirtualLocks();
    cluster += 1;
    // Newer versions of Node have locks of their own, with which discovery would count nodes (B1g).
    vi.stubGlobal('navigator', undefined);
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  });

  afterEach(async () => {
    vi.restoreAllMocks();
    vi.useRealTimers();
    await Promise.all(actors.splice(0).map(({ transport }) => transport.close()));
  });

  function start(id: string, options: BroadcastChannelOptions = {}): Actor {
    const actor = startActor(browser, `c${cluster}`, id, options);
    actors.push(actor);
    return actor;
  }

  /** Starts a node that misses every message while `page.isPrinting` is set. */
  function startPrinter(id: string, options: BroadcastChannelOptions = {}) {
    const page = { isPrinting: false, missed: [] as { type: string }[] };
    class Lossy extends BroadcastChannel {
      override set onmessage(react: (event: MessageEvent) => void) {
        super.onmessage = (event: MessageEvent) => {
          if (page.isPrinting) page.missed.push(event.data);
          else react(event);
        };
      }
    }
    return {
      page,
      ...start(id, { BroadcastChannel: Lossy as typeof BroadcastChannel, ...options }),
    };
  }

  const send = ({ transport, recorder }: Actor, bytes: Uint8Array, lane: Lane = 'data') =>
    transport.send(recorder.links[0] ?? '', bytes, lane);
  const received = ({ recorder }: Actor) => recorder.of('message').map(({ bytes }) => bytes[0]);
  const linkCounts = (...group: Actor[]) => group.map(({ recorder }) => recorder.links.length);

  it('B1h: a newcomer keeps dialing a tab that holds its lock', async () => {
    const one = startPrinter('a');
    await turns();
    one.page.isPrinting = true;
    const two = start('b');
    await elapse(10_000);
    expect(two.recorder.of('discovery').map(({ pending }) => pending)).toEqual([1, 0]);

    one.page.isPrinting = false;
    await elapse(2_000);
    expect(linkCounts(one, two)).toEqual([1, 1]);
  });

  it('B1h: a tab that stays silent for a day is dialed about a hundred times', async () => {
    const one = startPrinter('a');
    await turns();
    one.page.isPrinting = true;
    start('b');
    await turns();
    vi.advanceTimersByTime(24 * 3_600_000);
    await turns();
    expect(one.page.missed.length).toBeGreaterThan(90);
    expect(one.page.missed.length).toBeLessThan(110);
  });

  it('B1h: dialing stops when the silent tab releases its lock', async () => {
    const one = startPrinter('a');
    await turns();
    one.page.isPrinting = true;
    start('b');
    await elapse(3_000);
    await one.transport.close();
    await turns();
    expect(vi.getTimerCount()).toBe(0);
  });

  it.each([
    ['with', {}],
    ['without', { locks: null }],
  ])('B1h: %s locks, a page announces itself again when its alarm is late', async (_, options) => {
    const one = startPrinter('a', options);
    await elapse(5_000);
    one.page.isPrinting = true;
    const two = start('b', options);
    await turns();
    // After this long, a newcomer that has locks dials less than once a minute.
    vi.advanceTimersByTime(3_600_000);
    await turns();
    expect(linkCounts(one, two)).toEqual([0, 0]);

    systemPlatform().alarm(() => undefined, 100);
    one.page.isPrinting = false;
    vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 4_000);
    await elapse(300);
    expect(linkCounts(one, two)).toEqual([1, 1]);
  });

  it('B1h, M26: noticing a pause takes no timer of its own', async () => {
    start('a', { locks: null });
    await elapse(5_000);
    expect(vi.getTimerCount()).toBe(0);
  });

  it('B1h: without locks, a newcomer meets a page whose pause is too short to notice', async () => {
    const one = startPrinter('a', { locks: null });
    await elapse(5_000);
    one.page.isPrinting = true;
    const two = start('b', { locks: null });
    await elapse(1_400);
    one.page.isPrinting = false;
    await elapse(1_000);
    expect(linkCounts(one, two)).toEqual([1, 1]);
  });

  it('B1i: missed messages arrive once and in order after the next one', async () => {
    const [one, two] = [start('a'), startPrinter('b')];
    await turns();
    send(one, Uint8Array.of(1));
    await turns();

    two.page.isPrinting = true;
    for (const value of [2, 3]) send(one, Uint8Array.of(value));
    await turns();
    two.page.isPrinting = false;
    for (const value of [4, 5]) send(one, Uint8Array.of(value), 'control');
    await turns();
    expect(received(two)).toEqual([1, 2, 3, 4, 5]);
    expect(two.recorder.of('linkDown')).toEqual([]);
  });

  it('B1i: a loss is resent once, and again if the page misses that too', async () => {
    const [one, two] = [startPrinter('a'), startPrinter('b')];
    await turns();
    two.page.isPrinting = true;
    send(one, Uint8Array.of(1));
    await turns();

    [one.page.isPrinting, two.page.isPrinting] = [true, false];
    for (const value of [2, 3, 4]) send(one, Uint8Array.of(value));
    await elapse(1_000);
    expect(one.page.missed.map(({ type }) => type)).toEqual(['resend']);

    one.page.isPrinting = false;
    send(one, Uint8Array.of(5));
    await turns();
    expect(received(two)).toEqual([1, 2, 3, 4, 5]);
  });

  it('B1i: a link that filled up during the pause recovers when the page sends anything', async () => {
    const [one, two] = [start('a'), startPrinter('b')];
    await turns();
    two.page.isPrinting = true;
    const results = [16, 16, 1.999, 1].map((mebibytes) =>
      send(one, new Uint8Array(Math.floor(mebibytes * 1024 * 1024)), 'control'),
    );
    await turns();
    expect(results.slice(-2)).toEqual(['queued', 'dropped']);

    two.page.isPrinting = false;
    send(two, Uint8Array.of(1), 'control');
    await turns();
    expect([received(two).length, send(one, Uint8Array.of(1))]).toEqual([3, 'sent']);
  });

  it('B1i: a sender that has missed its acknowledgments does not stay congested', async () => {
    const [one, two] = [startPrinter('a'), start('b')];
    await turns();
    expect(send(one, new Uint8Array(2 * 1024 * 1024))).toBe('queued');
    one.page.isPrinting = true;
    await turns();

    one.page.isPrinting = false;
    send(two, Uint8Array.of(1), 'control');
    await turns();
    expect(send(one, Uint8Array.of(1))).toBe('sent');
  });

  it('B1i: payloads for an earlier attempt to connect do not enter the next one', async () => {
    const one = start('a', { locks: null });
    await elapse(300);
    const root = `doyen/c${cluster}`;
    const lobby = new BroadcastChannel(`${root}/lobby`);
    const pair = new BroadcastChannel(`${root}/link/i-a%2F1/i-b%2F1`);
    const attempts: string[] = [];
    pair.onmessage = ({ data }) => data.type === 'open' && attempts.push(data.attempt);
    lobby.postMessage({ type: 'here', seat: 'i-b/1', isHeld: false });
    await turns();

    // The other tab was blocked, and answers a dial that has timed out before it reads this one.
    pair.postMessage({ type: 'open', attempt: 'x', id: 'b', isHeld: false, isUp: true });
    for (const [index, to] of ['earlier', attempts[0]].entries()) {
      pair.postMessage({ type: 'payload', to, offset: 0, ack: 0, bytes: Uint8Array.of(index) });
    }
    await turns();
    lobby.close();
    pair.close();
    expect([received(one), attempts.length]).toEqual([[1], 2]);
  });

  it('B1a: a page that misses its own marker still learns that a tab is gone', async () => {
    const [one, two] = [startPrinter('a'), start('b')];
    await turns();
    one.page.isPrinting = true;
    two.locks.die();
    await turns();

    one.page.isPrinting = false;
    await elapse(1_000);
    expect([one.recorder.of('hint'), one.recorder.links]).toMatchObject([[{ kind: 'gone' }], []]);
  });
});
