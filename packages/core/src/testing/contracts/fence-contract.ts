import { withResolvers } from '../../base/promise.ts';
import type { FencingToken } from '../../base/token.ts';
import type { Fence } from '../../fence/fence.ts';
import { FencedError } from '../../fence/fenced-error.ts';
import type { FenceRefusal } from '../../fence/verdict.ts';
import { type ContractSuite, check, equal, globalSuite } from './contract-suite.ts';

/** Options for {@link fenceContract}. */
export interface FenceContractOptions<B extends FenceHarness> {
  /**
   * The test runner's `describe` and `it`.
   * @defaultValue the global `describe` and `it`
   */
  readonly suite?: ContractSuite;
  /** Creates a harness with a fresh resource before each test. */
  setup(): B | Promise<B>;
  /** Called after each test. */
  teardown?(harness: B): void | Promise<void>;
  readonly capabilities?: FenceCapabilities;
}

/** The resource for one test: a list to which every effect appends a string. */
export interface FenceHarness {
  /** Returns a client of the resource, ideally as independent as one in another process. */
  client(): FenceClient | Promise<FenceClient>;
  /** Returns the appended strings, oldest first. */
  effects(): Promise<readonly string[]>;
  /** Stops the backend as abruptly as possible, then restarts it from its persisted state. */
  restart?(): Promise<void>;
}

/** The fence under test and the effects that it guards. */
export interface FenceClient {
  readonly fence: Fence;
  /** Admits an effect that appends `text`. */
  append(token: FencingToken, text: string): Promise<unknown>;
  /** Admits an effect that appends `text` and then fails. Omit it if effects cannot fail. */
  appendAndFail?(token: FencingToken, text: string): Promise<unknown>;
}

/** Adapts the contract to a particular fence. */
export interface FenceCapabilities {
  /** How long a test may take, in milliseconds. @defaultValue 20000 */
  readonly timeoutMs?: number;
  /**
   * Whether the high-water mark survives a restart. If so, the harness must implement `restart()`.
   * A fence only needs to be as durable as the resource it guards.
   * @defaultValue true
   */
  readonly isDurable?: boolean;
}

/**
 * Registers the conformance tests for a fence. Works with any runner that has `describe` and `it`.
 *
 * @param options - How to set up the fence. It must belong to the cluster `'contract'`.
 * @throws TypeError if `suite` is omitted and there are no global `describe` and `it`.
 * @example
 * fenceContract({
 *   suite: { describe, it },
 *   setup: () => createMyFenceHarness(),
 *   teardown: (harness) => harness.close(),
 * });
 */
export function fenceContract<B extends FenceHarness>(options: FenceContractOptions<B>): void {
  const { describe, it } = options.suite ?? globalSuite('fenceContract');
  const { timeoutMs = 20_000, isDurable = true } = options.capabilities ?? {};
  const rule = (title: string, body: (harness: B) => Promise<void>) => {
    it(title, () => withHarness(options, body), timeoutMs);
  };

  describe('fence contract', () => {
    orderTests(rule);
    openTests(rule);
    contentionTests(rule);
    atomicityTests(rule);
    tokenTests(rule);
    if (isDurable) restartTests(rule);
  });
}

type Test = (title: string, body: (harness: FenceHarness) => Promise<void>) => void;

function orderTests(it: Test): void {
  it('X1: the high-water mark starts at 0 and tracks the highest admitted epoch', async (harness) => {
    const client = await harness.client();
    equal(await client.fence.highestEpoch(), 0, 'initial highestEpoch()');
    for (const epoch of [3, 3, 9]) {
      await client.append(token(epoch), `${epoch}`);
      equal(await client.fence.highestEpoch(), epoch, 'highestEpoch()');
    }
    await assertEffects(harness, '3', '3', '9');
  });

  it('X1: rejects a lower epoch as stale, reports the high-water mark, and changes nothing', async (harness) => {
    const [older, newer] = [await harness.client(), await harness.client()];
    await older.append(token(33), '33');
    await newer.append(token(34, 'y'), '34');
    await assertFenced(older.append(token(33), 'late'), 'stale', 34);
    await assertFenced(older.append(token(1, 'y'), 'very late'), 'stale', 34);
    equal(await older.fence.highestEpoch(), 34, 'highestEpoch()');
    await assertEffects(harness, '33', '34');
  });

  it('X1: admits the newest holder any number of times', async (harness) => {
    const [one, again] = [await harness.client(), await harness.client()];
    for (const client of [one, one, again]) await client.append(token(34), '34');
    await assertEffects(harness, '34', '34', '34');
  });

  it('X1: rejects a second holder of the same epoch as a conflict', async (harness) => {
    const [one, two] = [await harness.client(), await harness.client()];
    await one.append(token(5), 'x');
    await assertFenced(two.append(token(5, 'y'), 'y'), 'conflict', 5);
    await assertFenced(two.fence.open(token(5, 'y')), 'conflict', 5);
    await one.append(token(5), 'x');
    await two.append(token(6, 'y'), 'y');
    await assertEffects(harness, 'x', 'x', 'y');
  });

  it('X1: rejects a token from another cluster as foreign, whatever its epoch', async (harness) => {
    const client = await harness.client();
    await client.append(token(5), '5');
    for (const epoch of [4, 5, 6]) {
      const foreign = { ...token(epoch), cluster: 'another' };
      await assertFenced(client.append(foreign, 'foreign'), 'foreign', 0);
      await assertFenced(client.fence.open(foreign), 'foreign', 0);
    }
    equal(await client.fence.highestEpoch(), 5, 'highestEpoch()');
    await assertEffects(harness, '5');
  });
}

function openTests(it: Test): void {
  it('X2: open() fences off older tokens before the first effect', async (harness) => {
    const [older, newer] = [await harness.client(), await harness.client()];
    await older.fence.open(token(33));
    await older.append(token(33), '33');
    await newer.fence.open(token(34, 'y'));
    equal(await newer.fence.highestEpoch(), 34, 'highestEpoch()');
    await assertFenced(older.append(token(33), 'late'), 'stale', 34);
    await newer.append(token(34, 'y'), '34');
    await assertEffects(harness, '33', '34');
  });

  it('X2: open() is idempotent and rejects an older token', async (harness) => {
    const { fence } = await harness.client();
    for (const epoch of [7, 7]) await fence.open(token(epoch));
    await assertFenced(fence.open(token(6)), 'stale', 7);
    equal(await fence.highestEpoch(), 7, 'highestEpoch()');
    await assertEffects(harness);
  });
}

function contentionTests(it: Test): void {
  it('X1: admits exactly one of two concurrent holders of an epoch', async (harness) => {
    const clients = [await harness.client(), await harness.client()];
    for (let epoch = 1; epoch <= ROUNDS; epoch += 1) {
      const attempts = clients.flatMap((client, index) =>
        [0, 1, 2].map(() => client.append(token(epoch, `h${index}`), `${epoch} h${index}`)),
      );
      const outcomes = await Promise.allSettled(attempts);
      const admitted = outcomes.map(({ status }) => status === 'fulfilled').join();
      check(
        admitted === 'true,true,true,false,false,false' ||
          admitted === 'false,false,false,true,true,true',
        `admitted in epoch ${epoch}: ${admitted}`,
      );
    }

    assertOrdered(await harness.effects(), ROUNDS * 3);
  });

  it('X1: applies concurrent effects in epoch order', async (harness) => {
    const clients = [await harness.client(), await harness.client(), await harness.client()];
    const acts: Promise<unknown>[] = [];
    for (let index = 0; index < ROUNDS * 5; index += 1) {
      const client = clients[index % 3] as FenceClient;
      // Epochs rise and fall so that old tokens race with new ones.
      const epoch = 1 + ((index * 7) % 11) + Math.floor(index / 11);
      const holder = `h${index % 2}`;
      acts.push(
        index % 4 === 0
          ? client.fence.open(token(epoch, holder))
          : client.append(token(epoch, holder), `${epoch} ${holder}`),
      );
    }

    const outcomes = await Promise.allSettled(acts);
    for (const outcome of outcomes) {
      if (outcome.status === 'rejected' && !(outcome.reason instanceof FencedError)) {
        throw outcome.reason;
      }
    }
    const appended = outcomes.filter(({ status }, index) => index % 4 && status === 'fulfilled');
    assertOrdered(await harness.effects(), appended.length);
  });
}

function atomicityTests(it: Test): void {
  it('X1: a failed effect leaves no write above the high-water mark', async (harness) => {
    const client = await harness.client();
    await client.append(token(1), '1 x');
    if (!client.appendAndFail) return;
    const outcome = await rejectionOf(client.appendAndFail(token(5), '5 x'));
    check(outcome !== undefined && !(outcome instanceof FencedError), 'the effect did not fail');
    await assertNoneAbove(harness, await client.fence.highestEpoch());
    await client.append(token(6), '6 x');
    check((await harness.effects()).at(-1) === '6 x', 'the fence is stuck after a failed effect');
  });
}

function tokenTests(it: Test): void {
  it('X1: rejects a malformed token with bad-token and changes nothing', async (harness) => {
    const client = await harness.client();
    await client.append(token(5), '5');

    const poisoned: unknown[] = [
      2 ** 53 - 1,
      2 ** 53,
      Infinity,
      Number.NaN,
      -1,
      5.5,
      '6',
      null,
      6n,
    ];
    const malformed = poisoned.map((epoch) => ({ ...token(5), epoch }));

    for (const wrong of [...malformed, { ...token(6), holder: '' }, 'a guid', null]) {
      for (const attempt of [
        client.fence.open(wrong as FencingToken),
        client.append(wrong as FencingToken, 'wrong'),
      ]) {
        const { code } = ((await rejectionOf(attempt)) ?? {}) as { readonly code?: string };
        equal(
          code,
          'bad-token',
          `code for ${String((wrong as Partial<FencingToken> | null)?.epoch)}`,
        );
      }
    }

    equal(await client.fence.highestEpoch(), 5, 'highestEpoch()');
    await assertEffects(harness, '5');
  });
}

function restartTests(it: Test): void {
  it('X1: the high-water mark and its holder survive a restart', async (harness) => {
    await (await harness.client()).append(token(34), '34');
    await restart(harness);

    const client = await harness.client();
    equal(await client.fence.highestEpoch(), 34, 'highestEpoch()');
    await assertFenced(client.append(token(33), 'late'), 'stale', 34);
    await assertFenced(client.append(token(34, 'y'), 'rival'), 'conflict', 34);
    await client.append(token(34), '34 again');
    await assertEffects(harness, '34', '34 again');
  });

  it('X2: a high-water mark set only by open() survives a restart', async (harness) => {
    await (await harness.client()).fence.open(token(34));
    await restart(harness);
    const client = await harness.client();
    await assertFenced(client.append(token(33), 'late'), 'stale', 34);
    equal(await client.fence.highestEpoch(), 34, 'highestEpoch()');
  });

  it('X1: a restart under load loses no confirmed effect and leaves none above the high-water mark', async (harness) => {
    const client = await harness.client();
    const confirmed: string[] = [];
    const { promise: isBusy, resolve } = withResolvers<void>();
    let isStopped = false;
    const act = async (first: number) => {
      for (let epoch = first; !isStopped; epoch += IN_FLIGHT) {
        await client.append(token(epoch), `${epoch} x`);
        confirmed.push(`${epoch} x`);
        if (epoch > ROUNDS) resolve();
      }
    };

    // Some effects are stale, since newer ones overtake them; the restart makes others fail.
    const acts = Array.from({ length: IN_FLIGHT }, (_, index) => rejectionOf(act(index + 1)));
    await Promise.race([isBusy, Promise.all(acts)]);
    await restart(harness).finally(() => {
      isStopped = true;
    });
    await Promise.all(acts);

    const { fence } = await harness.client();
    const effects = await harness.effects();
    const lost = confirmed.filter((text) => !effects.includes(text));
    equal(lost.join(), '', 'confirmed effects that were lost');
    await assertNoneAbove(harness, await fence.highestEpoch());
  });
}

async function withHarness<B extends FenceHarness>(
  options: FenceContractOptions<B>,
  body: (harness: B) => Promise<void>,
): Promise<void> {
  const harness = await options.setup();
  try {
    await body(harness);
  } finally {
    await options.teardown?.(harness);
  }
}

function token(epoch: number, holder = 'x'): FencingToken {
  return { cluster: 'contract', epoch, holder };
}

async function restart(harness: FenceHarness): Promise<void> {
  if (!harness.restart) {
    throw new TypeError(
      'fenceContract(): the harness has no restart(). Add it, or set capabilities.isDurable to false.',
    );
  }
  return harness.restart();
}

/** Returns the rejection reason, or `undefined` if the promise resolves. */
function rejectionOf(promise: Promise<unknown>): Promise<unknown> {
  // The caller asserts on the error.
  return promise.then(
    () => undefined,
    (error: unknown) => error,
  );
}

async function assertFenced(
  act: Promise<unknown>,
  verdict: FenceRefusal,
  highestEpoch: number,
): Promise<void> {
  const error = await rejectionOf(act);
  if (!(error instanceof FencedError)) throw error ?? new Error(`admitted, not ${verdict}`);
  equal(error.code, 'fenced', 'code');
  equal(error.verdict, verdict, 'verdict');
  equal(error.highestEpoch, highestEpoch, 'error.highestEpoch');
}

async function assertEffects(harness: FenceHarness, ...expected: readonly string[]): Promise<void> {
  equal((await harness.effects()).join(), expected.join(), 'effects');
}

/** Asserts that epochs never decrease and that each epoch has a single holder. */
function assertOrdered(effects: readonly string[], count: number): void {
  equal(effects.length, count, 'number of effects');
  effects.reduce((before, effect) => {
    const isNext = epochOf(effect) > epochOf(before) || effect === before;
    check(isNext, `${effect} happened after ${before}`);
    return effect;
  });
}

async function assertNoneAbove(harness: FenceHarness, highestEpoch: number): Promise<void> {
  for (const effect of await harness.effects()) {
    check(
      epochOf(effect) <= highestEpoch,
      `effect ${effect} is above the high-water mark ${highestEpoch}`,
    );
  }
}

function epochOf(effect: string): number {
  return Number(effect.split(' ')[0]);
}

/** Enough rounds to almost always catch a race that occurs one time in three. */
const ROUNDS = 20;
const IN_FLIGHT = 4;
