import { describe, expect, it } from 'vitest';
import { BrowserHarness } from './browser-harness.ts';

// Models behavior observed in Chromium, Firefox and WebKit.

describe('locks of a simulated browser', () => {
  it('B5: an exclusive lock has one holder and is granted in FIFO order', async () => {
    const harness = new BrowserHarness();
    const [a, b, c] = [harness.page('a'), harness.page('b'), harness.page('c')];
    const release = harness.hold(a, 'x');
    harness.hold(b, 'x');
    harness.hold(c, 'x');
    await harness.run(100);
    expect(harness.takeLog()).toEqual(['a holds x']);
    release();
    await harness.run(100);
    expect(harness.takeLog()).toEqual(['a is done with x', 'b holds x']);
  });

  it('B5: shared locks have many holders but do not overtake an exclusive request', async () => {
    const harness = new BrowserHarness();
    const [a, b, c, d] = [
      harness.page('a'),
      harness.page('b'),
      harness.page('c'),
      harness.page('d'),
    ];
    const releases = [a, b].map((page) => harness.hold(page, 'x', { mode: 'shared' }));
    await harness.run(10);
    harness.hold(c, 'x');
    await harness.run(10);
    harness.hold(d, 'x', { mode: 'shared' });
    await harness.run(10);
    expect(harness.takeLog()).toEqual(['a holds x', 'b holds x']);
    for (const release of releases) release();
    await harness.run(10);
    expect(harness.takeLog()).toEqual(['a is done with x', 'b is done with x', 'c holds x']);
  });

  it('B5: an ifAvailable request returns immediately when the lock is held', async () => {
    const harness = new BrowserHarness();
    harness.hold(harness.page('a'), 'x');
    await harness.run(10);
    harness.hold(harness.page('b'), 'x', { ifAvailable: true });
    await harness.run(10);
    expect(harness.takeLog()).toEqual(['a holds x', 'b does not get x', 'b is done with x']);
  });

  it("B5: a crash releases a page's locks and cancels its queued requests", async () => {
    const harness = new BrowserHarness();
    const [a, b, c] = [harness.page('a'), harness.page('b'), harness.page('c')];
    for (const page of [a, b, c]) harness.hold(page, 'x');
    await harness.run(10);
    harness.hold(a, 'y');
    b.stop();
    a.stop();
    await harness.run(10);
    expect(harness.takeLog()).toEqual(['a holds x', 'c holds x']);
    const { held, pending } = await answered(harness, c.locks.query());
    expect([held?.map(({ name }) => name), pending]).toEqual([['x'], []]);
  });

  it('B5: a hung or frozen page keeps its locks and queued requests', async () => {
    const harness = new BrowserHarness();
    const [a, b, c] = [harness.page('a'), harness.page('b'), harness.page('c')];
    const release = harness.hold(a, 'x');
    harness.hold(b, 'x');
    harness.hold(c, 'x');
    await harness.run(10);
    b.pause();
    release();
    await harness.run(60_000);
    expect(harness.takeLog()).toEqual(['a holds x', 'a is done with x']);
    b.resume(() => undefined);
    await harness.run(10);
    expect(harness.takeLog()).toEqual(['b holds x']);
  });

  it('B5: stealing a lock bypasses the queue and notifies the holder', async () => {
    const harness = new BrowserHarness();
    const [a, b, c] = [harness.page('a'), harness.page('b'), harness.page('c')];
    harness.hold(a, 'x');
    harness.hold(b, 'x');
    await harness.run(10);
    harness.hold(c, 'x', { steal: true });
    await harness.run(10);
    expect(harness.takeLog().toSorted()).toEqual([
      'a holds x',
      'a loses x: AbortError',
      'c holds x',
    ]);
  });

  it('B5: a hung page still gets its callback for a lock granted and stolen meanwhile', async () => {
    for (const isWebKit of [false, true]) {
      const harness = new BrowserHarness({ isWebKit });
      const [a, b, c] = [harness.page('a'), harness.page('b'), harness.page('c')];
      const release = harness.hold(a, 'x');
      harness.hold(b, 'x');
      await harness.run(10);
      b.pause();
      release();
      await harness.run(10);
      harness.hold(c, 'x', { steal: true });
      await harness.run(10);
      harness.takeLog();
      b.resume(() => undefined);
      await harness.run(10);
      expect(harness.takeLog()).toEqual(['b holds x', 'b loses x: AbortError']);
    }
  });

  it('B5: a hung page sees a steal before a later grant, but WebKit starts the grant callback first', async () => {
    const order = async (isWebKit: boolean) => {
      const harness = new BrowserHarness({ isWebKit });
      const [a, b, c] = [harness.page('a'), harness.page('b'), harness.page('c')];
      const release = harness.hold(a, 'leader');
      harness.hold(b, 'next');
      await harness.run(10);
      const work = async () => {
        harness.log.push('b begins');
        await null;
        harness.log.push('b goes on');
      };
      void b.locks.request('leader', work);
      await harness.run(10);
      b.pause();
      harness.hold(c, 'next', { steal: true });
      await harness.run(10);
      release();
      await harness.run(10);
      harness.takeLog();
      b.resume(() => undefined);
      await harness.run(10);
      return harness.takeLog();
    };
    expect(await order(false)).toEqual(['b loses next: AbortError', 'b begins', 'b goes on']);
    expect(await order(true)).toEqual(['b begins', 'b loses next: AbortError', 'b goes on']);
  });

  it('B5: a request that is aborted after the grant and before its callback frees the lock', async () => {
    const harness = new BrowserHarness({ latencyMs: [10, 10] });
    const [a, b] = [harness.page('a'), harness.page('b')];
    const waiting = new AbortController();
    harness.hold(a, 'x', { signal: waiting.signal });
    harness.hold(b, 'x');
    await harness.run(15);
    expect(harness.browser.manager.snapshot().held).toHaveLength(1);
    waiting.abort();
    await harness.run(100);
    expect(harness.takeLog()).toEqual(['a loses x: AbortError', 'b holds x']);
  });

  it('B5: holders and waiters can be queried by page', async () => {
    const harness = new BrowserHarness();
    const [a, b] = [harness.page('a'), harness.page('b')];
    harness.hold(a, 'x');
    harness.hold(b, 'x');
    const { held = [], pending = [] } = await answered(harness, a.locks.query());
    expect([held.length, pending.length]).toEqual([1, 1]);
    expect(held[0]).toMatchObject({ name: 'x', mode: 'exclusive' });
    expect(held[0]?.clientId).not.toBe(pending[0]?.clientId);
  });

  it('B5: mutually exclusive options are rejected, as in real browsers', async () => {
    const { locks } = new BrowserHarness().page('a');
    const { signal } = new AbortController();
    const refused = [
      { steal: true, signal },
      { ifAvailable: true, signal },
      { steal: true, ifAvailable: true },
      { steal: true, mode: 'shared' },
    ] as const;
    for (const options of refused) {
      const asked = locks.request('x', options, () => undefined);
      await expect(asked).rejects.toThrow(expect.objectContaining({ name: 'NotSupportedError' }));
    }
    const aborted = locks.request('x', { signal: AbortSignal.abort('over') }, () => undefined);
    await expect(aborted).rejects.toBe('over');
  });
});

describe('channels of a simulated browser', () => {
  it('B1: a message is cloned on send and reaches every other channel with the same name', async () => {
    const harness = new BrowserHarness();
    const [a, b, c] = [harness.page('a'), harness.page('b'), harness.page('c')];
    const heard: unknown[] = [];
    const [from] = [a, a, b, c].map((page, index) => {
      const channel = page.openChannel(page === c ? 'other' : 'x');
      channel.onmessage = ({ data }) => heard.push([index, data]);
      return channel;
    });
    const message = { list: [1] };
    from?.postMessage(message);
    message.list.push(2);
    await harness.run(10);
    expect(heard).toEqual([
      [1, { list: [1] }],
      [2, { list: [1] }],
    ]);
    expect(() => from?.postMessage(() => undefined)).toThrow(/could not be cloned/);
    from?.close();
    expect(() => from?.postMessage(1)).toThrow(/closed/);
  });

  it("B1: a page's messages arrive in order across channels and hangs", async () => {
    const harness = new BrowserHarness({ latencyMs: [1, 50] });
    const [a, b] = [harness.page('a'), harness.page('b')];
    const heard: unknown[] = [];
    const channels = ['x', 'y'].map((name) => {
      b.openChannel(name).onmessage = ({ data }) => heard.push(data);
      return a.openChannel(name);
    });
    const numbers = Array.from({ length: 40 }, (_, index) => index);
    for (const number of numbers) {
      if (number === 10) b.pause();
      if (number === 30) b.resume(() => undefined);
      channels[number % 2]?.postMessage(number);
      await harness.run(5);
    }
    await harness.run(100);
    expect(heard).toEqual(numbers);
  });

  it('B1: after a hang, messages and lock events can arrive in either order', async () => {
    const orders = new Set<string>();
    for (let seed = 1; seed <= 40; seed += 1) {
      const harness = new BrowserHarness({ seed });
      const [a, b] = [harness.page('a'), harness.page('b')];
      b.openChannel('x').onmessage = () => harness.log.push('b hears a');
      const channel = a.openChannel('x');
      b.pause();
      harness.hold(b, 'lock');
      await harness.run(10);
      channel.postMessage(1);
      await harness.run(10);
      b.resume(() => undefined);
      await harness.run(10);
      orders.add(harness.takeLog().join());
    }
    expect(orders).toEqual(new Set(['b holds lock,b hears a', 'b hears a,b holds lock']));
  });

  it('B1: messages sent before a crash are still delivered', async () => {
    const harness = new BrowserHarness();
    const [a, b] = [harness.page('a'), harness.page('b')];
    const heard: unknown[] = [];
    b.openChannel('x').onmessage = ({ data }) => heard.push(data);
    const channel = a.openChannel('x');
    channel.postMessage(1);
    a.stop();
    channel.postMessage(2);
    await harness.run(10);
    expect(heard).toEqual([1]);
  });
});

describe('the counter of a simulated browser', () => {
  it('B5: values are unique and exceed the requested minimum', async () => {
    const harness = new BrowserHarness();
    const [a, b] = [harness.page('a'), harness.page('b')];
    const counts = [a.count(0), b.count(0), a.count(7), b.count(3)];
    expect(await answered(harness, Promise.all(counts))).toEqual([1, 2, 8, 9]);
  });

  it('B5: an in-flight increment commits even if its page crashes', async () => {
    const harness = new BrowserHarness();
    const [a, b] = [harness.page('a'), harness.page('b')];
    void a.count(0);
    a.stop();
    expect(await answered(harness, b.count(0))).toBe(2);
  });

  it('B5: an increment rejects when storage is full or blocked', async () => {
    const harness = new BrowserHarness();
    const page = harness.page('a');
    for (const failure of ['full', 'refused'] as const) {
      harness.browser.failCounter(failure);
      const error = await answered(
        harness,
        page.count(0).catch((reason: Error) => reason.name),
      );
      expect(error).toBe(failure === 'full' ? 'QuotaExceededError' : 'SecurityError');
    }
    harness.browser.failCounter(null);
    expect(await answered(harness, page.count(0))).toBe(1);
  });
});

/** Returns the promise's outcome within one second of virtual time. */
async function answered<T>(harness: BrowserHarness, promise: Promise<T>): Promise<T> {
  await harness.run(1_000);
  return promise;
}
