import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { withResolvers } from '../../../src/base/promise.ts';
import type { BroadcastChannelOptions } from '../../../src/transport/index.ts';
import { siblingsOf } from '../../../src/transport/room-scope.ts';
import { type Actor, elapse, startActor, turns } from './link-actor.ts';
import { VirtualLocks } from './virtual-locks.ts';

const WITHIN_MS = 5_000;

describe('links between tabs', () => {
  const actors: Actor[] = [];
  let browser: VirtualLocks;
  let cluster = 0;

  beforeEach(() => {
    browser = new VirtualLocks();
    cluster += 1;
  });

  afterEach(async () => {
    vi.useRealTimers();
    vi.unstubAllGlobals();
    vi.restoreAllMocks();
    await Promise.all(actors.splice(0).map(({ transport }) => transport.close()));
  });

  function start(id: string, options: BroadcastChannelOptions = {}, hasLocks = true): Actor {
    const actor = startActor(browser, `c${cluster}`, id, options, hasLocks);
    actors.push(actor);
    return actor;
  }

  async function linked(...group: Actor[]): Promise<void> {
    for (const { recorder } of group) {
      const met = () => recorder.links.length === group.length - 1;
      await recorder.until('all links', met, WITHIN_MS);
    }
  }

  const kinds = ({ recorder }: Actor) => recorder.of('hint').map(({ kind }) => kind);
  const pending = ({ recorder }: Actor) => recorder.of('discovery').map((report) => report.pending);
  const faults = ({ recorder }: Actor) => recorder.of('fault').map(({ code }) => code);

  /** How many links were up when discovery first completed, which lets a node elect itself. */
  function linksAtDiscovery({ recorder: { reports } }: Actor): number {
    const end = reports.findIndex((report) => report.type === 'discovery' && report.pending === 0);
    return reports.slice(0, end + 1).filter(({ type }) => type === 'linkUp').length;
  }

  it('W21: a tab is a sibling from its discovery until its link ends', async () => {
    const end = new AbortController();
    const siblings = siblingsOf('i-a', end.signal);
    const states: (string | undefined)[] = [];
    siblings.addEventListener('change', () => {
      const state = siblings.stateOf('i-b');
      if (state !== states.at(-1)) states.push(state);
    });
    const [one, two] = [start('a'), start('b')] as const;
    await linked(one, two);
    two.locks.die();
    await linked(one);
    end.abort();
    expect(states).toEqual(['linking', 'linked', undefined]);
  });

  it('B1: a released lock proves that a tab is gone, and emits one hint followed by linkDown', async () => {
    const [one, two, three] = [start('a'), start('b'), start('c')] as const;
    await linked(one, two, three);
    two.locks.die();
    await one.recorder.until(
      'two links less one',
      () => one.recorder.links.length === 1,
      WITHIN_MS,
    );
    await three.recorder.until('the same', () => three.recorder.links.length === 1, WITHIN_MS);
    for (const { recorder } of [one, three]) {
      const [hint, down] = recorder.reports.slice(-2);
      expect([hint?.type, down?.type]).toEqual(['hint', 'linkDown']);
    }
    expect([kinds(one), kinds(three)]).toEqual([['gone'], ['gone']]);
  });

  it('B1: a graceful close is recognized even if the lock release is observed first', async () => {
    const [one, two] = [start('a'), start('b')];
    await linked(one, two);
    one.transport.send(one.recorder.links[0] ?? '', Uint8Array.of(1), 'control');
    await one.transport.close();
    await two.recorder.until('the link down', () => two.recorder.links.length === 0, WITHIN_MS);
    const reports = two.recorder.reports.slice(-2).map(({ type }) => type);
    expect(reports).toEqual(['message', 'linkDown']);
    expect(two.recorder.of('linkDown')[0]?.why).toBe('closed');
  });

  it('B1, E9: with locks, a lone tab completes discovery without a timer', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout'] });
    const one = start('a');
    await turns();
    expect(pending(one)).toEqual([0]);
    expect(faults(one)).toEqual([]);
  });

  it('B1, E9: discovery waits only briefly for an unresponsive lock holder', async () => {
    const frozen = browser.tab();
    const name = `doyen/c${cluster}/alive/i-frozen/1`;
    void frozen.request(name, () => new Promise(() => undefined));
    await turns();
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const one = start('a');
    await turns();
    expect(pending(one)).toEqual([1]);
    vi.advanceTimersByTime(1_500);
    expect(pending(one)).toEqual([1, 0]);
    expect(one.recorder.links).toEqual([]);
  });

  it('B1: without locks, discovery waits for replies and reports a no-web-locks fault', async () => {
    vi.stubGlobal('navigator', undefined);
    const one = start('a', {}, false);
    await one.recorder.until('discovery', () => pending(one).length > 0, WITHIN_MS);
    expect(faults(one)).toEqual(['no-web-locks']);
    const two = start('b', {}, false);
    await linked(one, two);
    await two.recorder.until('discovery', () => pending(two).at(-1) === 0, WITHIN_MS);
  });

  it.each([
    ['a page', {}, /seconds\. Serve the page over HTTPS or from localhost\.$/],
    ['a process', undefined, /seconds\. Call leave\(\) before a thread exits\.$/],
  ])('B1e: no-web-locks has advice that %s can follow', async (_, indexedDB, advice) => {
    vi.stubGlobal('navigator', undefined);
    vi.stubGlobal('indexedDB', indexedDB);
    const one = start('a', {}, false);
    await one.recorder.until('the fault', () => faults(one).length > 0, WITHIN_MS);
    expect(one.recorder.of('fault')[0]?.message).toMatch(advice);
  });

  it('B1e: a newcomer whose wait is overdue first reads the replies that have arrived', async () => {
    vi.stubGlobal('navigator', undefined);
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    start('a', {}, false);
    await elapse(200);

    // This event follows the reply in the same task, so the newcomer cannot have read it yet.
    const end = new AbortController();
    const expire = () => vi.advanceTimersByTime(200);
    siblingsOf('i-a', end.signal).addEventListener('change', expire, { once: true });
    const two = start('b', {}, false);
    await turns();
    end.abort();

    expect(linksAtDiscovery(two)).toBe(1);
  });

  describe("with Node's locks", () => {
    beforeEach(() => {
      vi.stubGlobal('navigator', Object.create({ userAgent: 'Node.js/26', locks: browser.tab() }));
      vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    });

    /** Starts a node that reads no messages until `resume()`. */
    async function startBlocked() {
      const resumed = withResolvers<void>();
      class Blocked extends BroadcastChannel {
        constructor(name: string) {
          super(name);
          Object.defineProperty(this, 'onmessage', { writable: true });
          this.addEventListener('message', (event) => {
            void resumed.promise.then(() => this.onmessage?.(event));
          });
        }
      }

      const actor = start('a', { BroadcastChannel: Blocked }, false);
      // Its timers keep running here, so let it repeat its announcement before anybody listens.
      await elapse(2_000);
      expect(pending(actor)).toEqual([0]);
      return { ...actor, resume: resumed.resolve };
    }

    it('B1g: newcomers wait for a blocked thread, even once they have found each other', async () => {
      const { resume } = await startBlocked();
      const newcomers = [start('b', {}, false), start('c', {}, false)];
      await elapse(2_000);
      resume();
      await elapse(200);
      expect(newcomers.map(linksAtDiscovery)).toEqual([2, 2]);
    });

    it('B1g: the wait for a blocked thread ends after 3 s', async () => {
      await startBlocked();
      const two = start('b', {}, false);
      await elapse(2_800);
      expect(pending(two)).toEqual([]);
      await elapse(200);
      expect(pending(two)).toEqual([0]);
    });

    it('B1g: the wait ends when the other node closes, which releases its lock', async () => {
      const one = await startBlocked();
      const two = start('b', {}, false);
      await elapse(400);
      await one.transport.close();
      await elapse(200);
      expect(pending(two)).toEqual([0]);
      expect(browser.heldCount).toBe(1);
    });
  });

  it('B1: a node reports a fault and keeps running if its lock is denied or never granted', async () => {
    const refusing = {
      ...browser.tab(),
      request: () => Promise.reject(new DOMException('opaque', 'SecurityError')),
    };
    const one = start('a', { locks: refusing });
    await one.recorder.until('the fault', () => faults(one).length > 0, WITHIN_MS);
    expect(one.recorder.of('fault')[0]?.message).toContain('SecurityError: opaque');
    // Another tab already holds this node's lock.
    void browser.tab().request(`doyen/c${cluster}/alive/i-b/1`, () => new Promise(() => undefined));
    const two = start('b');
    await linked(one, two);
    await two.recorder.until('the fault', () => faults(two).length > 0, WITHIN_MS);
    await two.transport.close();
    await one.recorder.until('the link down', () => one.recorder.links.length === 0, WITHIN_MS);
    expect(one.recorder.of('linkDown')[0]?.why).toBe('closed');
  });

  it('B1: a tab whose lock is stolen returns with a new lock and new links', async () => {
    const [one, two] = [start('a'), start('b')];
    await linked(one, two);
    const [oldKey] = one.recorder.links;
    const robber = browser.tab();
    const name = `doyen/c${cluster}/alive/i-a/1`;
    await robber.request(name, { steal: true }, async () => undefined);
    await one.recorder.until(
      'the old link down',
      () => !one.recorder.links.includes(oldKey ?? ''),
      WITHIN_MS,
    );
    await linked(one, two);
    expect(one.recorder.of('linkDown').map(({ why }) => why)).toEqual(['failed']);
    expect(one.recorder.links).not.toEqual([oldKey]);
    expect(two.recorder.of('linkUp')).toHaveLength(2);
    const { held } = await robber.query();
    expect(held?.map((lock) => lock.name).sort()).toEqual([
      `doyen/c${cluster}/alive/i-a/2`,
      `doyen/c${cluster}/alive/i-b/1`,
    ]);
  });

  it('B1: closing leaves no held or pending locks', async () => {
    const group = [start('a'), start('b'), start('c')];
    await linked(...group);
    await turns();
    expect([browser.heldCount, browser.pendingCount]).toEqual([3, 6]);
    await Promise.all(group.map(({ transport }) => transport.close()));
    await turns();
    expect([browser.heldCount, browser.pendingCount]).toEqual([0, 0]);
  });

  it('B1: a transport closed before its lock is granted holds no lock', async () => {
    const one = start('a');
    await one.transport.close();
    await turns();
    expect([browser.heldCount, browser.pendingCount]).toEqual([0, 0]);
    expect(one.recorder.reports).toEqual([]);
  });

  it('B2: pagehide releases the lock, and a back/forward cache restore creates new links', async () => {
    const two = start('b');
    const view = new EventTarget();
    vi.stubGlobal('addEventListener', view.addEventListener.bind(view));
    const lastWord = Uint8Array.of(1);
    // Mimic the node, which registers its pagehide listener before starting the transport and uses
    // it to send a leave message.
    view.addEventListener('pagehide', () => one.transport.send(oldKey ?? '', lastWord, 'control'));
    const one = start('a');
    await linked(one, two);
    const [oldKey] = one.recorder.links;
    view.dispatchEvent(Object.assign(new Event('pagehide'), { persisted: true }));
    expect(one.transport.send(oldKey ?? '', lastWord, 'control')).toBe('dropped');
    await two.recorder.until('the link down', () => two.recorder.links.length === 0, WITHIN_MS);
    expect(two.recorder.of('message')).toHaveLength(1);
    expect(two.recorder.of('linkDown')[0]?.why).toBe('closed');
    await turns();
    expect(browser.heldCount).toBe(1);
    expect(one.recorder.of('linkDown')).toEqual([]);
    view.dispatchEvent(Object.assign(new Event('pageshow'), { persisted: true }));
    expect(one.recorder.of('linkDown')).toEqual([
      { type: 'linkDown', peer: oldKey, why: 'failed' },
    ]);
    await linked(one, two);
    expect(browser.heldCount).toBe(2);
  });

  it('a message sent from the linkUp handler is delivered', async () => {
    const one = start('a');
    const { linkUp } = one.recorder;
    one.recorder.linkUp = (peer, info) => {
      linkUp.call(one.recorder, peer, info);
      one.transport.send(peer, Uint8Array.of(42), 'control');
    };
    const two = start('b');
    await two.recorder.until('the message', () => two.recorder.of('message').length > 0, WITHIN_MS);
    expect(two.recorder.reports.filter((report) => 'peer' in report)[0]?.type).toBe('linkUp');
  });

  it('M11: a message to one tab is not copied to the others', async () => {
    let copies = 0;
    class Counted extends BroadcastChannel {
      override set onmessage(react: (event: MessageEvent) => void) {
        super.onmessage = (event: MessageEvent) => {
          if (event.data.type === 'payload') copies += 1;
          react(event);
        };
      }
    }
    const options = { BroadcastChannel: Counted as typeof BroadcastChannel };
    const group = [start('a', options), start('b', options), start('c', options)] as const;
    await linked(...group);
    const [one] = group;
    for (const key of one.recorder.links) one.transport.send(key, Uint8Array.of(1), 'data');
    await turns();
    expect(copies).toBe(2);
  });

  it('M11: a subarray is sent without the rest of its buffer', async () => {
    const [one, two] = [start('a'), start('b')];
    await linked(one, two);
    const part = new Uint8Array(1_000).subarray(10, 12);
    one.transport.send(one.recorder.links[0] ?? '', part, 'data');
    await two.recorder.until('the message', () => two.recorder.of('message').length > 0, WITHIN_MS);
    const [message] = two.recorder.of('message');
    expect(message?.bytes.buffer.byteLength).toBe(2);
  });

  it('M11: under backpressure, a link queues, then drops data, then drops control messages', async () => {
    const [one, two] = [start('a'), start('b')];
    await linked(one, two);
    const key = one.recorder.links[0] ?? '';
    const mebibyte = new Uint8Array(1024 * 1024);
    // Send synchronously, so that the receiver cannot drain the link.
    const results = Array.from({ length: 34 }, () => one.transport.send(key, mebibyte, 'data'));
    expect([results[0], results[1], results[31], results[33]]).toEqual([
      'queued',
      'queued',
      'queued',
      'dropped',
    ]);
    expect(one.transport.send(key, Uint8Array.of(1), 'control')).toBe('queued');
    expect(one.transport.send(key, mebibyte, 'control')).toBe('queued');
    expect(one.transport.send(key, mebibyte, 'control')).toBe('dropped');
    const sent = results.filter((result) => result !== 'dropped').length + 2;
    await two.recorder.until('all', () => two.recorder.of('message').length === sent, WITHIN_MS);
    await turns();
    expect(one.transport.send(key, Uint8Array.of(1), 'data')).toBe('sent');
  });

  it('M11: reaching maxLinks is reported once, and a departure frees a slot', async () => {
    const one = start('a', { maxLinks: 1 });
    const two = start('b');
    await linked(one, two);
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const three = start('c');
    const four = start('d');
    await turns();
    // Wait until well after both new tabs have stopped retrying.
    await vi.advanceTimersByTimeAsync(60_000);
    expect(faults(one)).toEqual(['links-exhausted']);
    expect(one.recorder.links).toHaveLength(1);
    expect([three, four].map(({ recorder }) => recorder.links.length)).toEqual([2, 2]);
    await two.transport.close();
    await turns();
    expect(one.recorder.of('linkUp')).toHaveLength(2);
    expect(one.recorder.links).toHaveLength(1);
  });

  it('without locks, a link closes after a silent minute and reopens if the peer is alive', async () => {
    const [one, two] = [start('a', { locks: null }), start('b', { locks: null })];
    await linked(one, two);
    const [key] = one.recorder.links;
    const now = performance.now();
    for (let seconds = 1; seconds <= 61; seconds += 2) {
      vi.spyOn(performance, 'now').mockReturnValue(now + 1000 * seconds);
      one.transport.send(key ?? '', Uint8Array.of(1), 'control');
    }
    await one.recorder.until('a new link', () => one.recorder.of('linkUp').length === 2, WITHIN_MS);
    await two.recorder.until('a new link', () => two.recorder.of('linkUp').length === 2, WITHIN_MS);
    expect(one.recorder.of('linkDown')).toEqual([{ type: 'linkDown', peer: key, why: 'failed' }]);
    expect(two.recorder.of('linkDown').map(({ why }) => why)).toEqual(['replaced']);
    await linked(one, two);
  });

  it.each([
    ['with', {}],
    ['without', { locks: null }],
  ])('B1e: %s locks, an idle link stays open', async (_, options) => {
    const [one, two] = [start('a', options), start('b', options)];
    await linked(one, two);
    // The last message before a rest is a pong, which gets no answer.
    one.transport.send(one.recorder.links[0] ?? '', Uint8Array.of(1), 'control');
    const now = performance.now();
    vi.spyOn(performance, 'now').mockImplementation(() => now + 3_600_000);
    one.transport.send(one.recorder.links[0] ?? '', Uint8Array.of(1), 'control');
    await turns();
    expect(one.recorder.of('linkDown')).toEqual([]);
  });

  it('M11: malformed messages on the channels are ignored', async () => {
    const root = `doyen/c${cluster}`;
    const lobby = new BroadcastChannel(`${root}/lobby`);
    const pair = new BroadcastChannel(`${root}/link/i-a%2F1/i-b%2F1`);
    const attempts = new Set<string>();
    pair.onmessage = ({ data }) => data.type === 'open' && attempts.add(data.attempt);
    const [one, two] = [start('a'), start('b')];
    await linked(one, two);
    await turns();
    expect(attempts.size).toBe(2);
    const junk = [
      null,
      7,
      'here',
      {},
      [],
      { type: 'here' },
      { type: 'here', seat: '', isHeld: true },
      { type: 'here', seat: 'x'.repeat(200), isHeld: true },
      { type: 'here', seat: 'i-x/1', isHeld: 1 },
      { type: 'open' },
      { type: 'open', attempt: 7, id: 'b' },
      { type: 'ack', bytes: Number.NaN },
      { type: 'ack', bytes: 1e300 },
      { type: 'ack', bytes: -1 },
      { type: 'payload', offset: 0, ack: 0, bytes: 'text' },
      { type: 'payload', offset: -1, ack: -1, bytes: new Uint8Array(1) },
      { type: 'payload', offset: 0.5, ack: 0, bytes: new Uint8Array(1) },
      { type: 'resend', bytes: -1 },
      { type: 'resend', bytes: 1e9 },
      { type: 'sent', bytes: 1e9 },
      { type: 'drained' },
      { type: 'drained', attempt: 'another' },
      { type: '__proto__' },
    ];
    for (const data of junk) {
      lobby.postMessage(data);
      pair.postMessage(data);
      for (const to of attempts) pair.postMessage({ ...Object(data), to });
    }
    one.transport.send(one.recorder.links[0] ?? '', Uint8Array.of(7), 'data');
    await two.recorder.until('the message', () => two.recorder.of('message').length > 0, WITHIN_MS);
    lobby.close();
    pair.close();
    await turns();
    for (const { recorder } of [one, two]) {
      expect(recorder.links).toHaveLength(1);
      expect(recorder.of('linkUp')).toHaveLength(1);
    }
  });

  it('transports with different names do not connect', async () => {
    const one = start('a', { name: 'x' });
    const two = start('b', { name: 'x.y' });
    await one.recorder.until('discovery', () => pending(one).length > 0, WITHIN_MS);
    await two.recorder.until('discovery', () => pending(two).length > 0, WITHIN_MS);
    await turns();
    expect([one.recorder.links, two.recorder.links]).toEqual([[], []]);
  });
});
