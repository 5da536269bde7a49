import { checkRequired, DURATION, integer, type Rules } from '../../base/validation.ts';
import type { Lane, Transport } from '../../transport/transport.ts';
import { type ContractSuite, check, equal, globalSuite, same } from './contract-suite.ts';
import { Recorder } from './recorder.ts';

/** Options for {@link transportContract}. */
export interface TransportContractOptions<B extends TransportHarness> {
  /**
   * The `describe` and `it` of Vitest, `node:test`, Jest or Mocha.
   * @defaultValue the global `describe` and `it`
   */
  readonly suite?: ContractSuite;
  /** Creates a harness with a fresh network before each test. */
  setup(): B | Promise<B>;
  /** Called after each test, when all its transports are closed. */
  teardown?(harness: B): void | Promise<void>;
  readonly capabilities: TransportCapabilities;
}

/** Creates the transports for one test. They must be able to reach each other. */
export interface TransportHarness {
  /** A new transport, not yet started, for the node `id`. */
  transport(id: string): Transport;
  /** Name of the cluster to start them with. @defaultValue `'contract'` */
  readonly cluster?: string;
}

/** Adapts the contract to a particular transport. */
export interface TransportCapabilities {
  /** Largest message that the transport carries, at least 64 KiB. */
  readonly maxBytes: number;
  /**
   * How long a link may take to come up, or a message to arrive, in milliseconds.
   * @defaultValue 5000
   */
  readonly eventTimeoutMs?: number;
  /** How long to wait before concluding that no more events will arrive. @defaultValue 50 */
  readonly quietMs?: number;
}

/**
 * Registers the conformance tests for a transport. Works with any runner that has `describe` and
 * `it`.
 *
 * @param options - How to create transports, and their limits.
 * @throws TypeError if `suite` is omitted and there are no global `describe` and `it`.
 * @throws TypeError or RangeError if a capability is unknown or invalid.
 * @example
 * transportContract({
 *   suite: { describe, it },
 *   setup: () => ({ transport: () => myTransport() }),
 *   capabilities: { maxBytes: 64 * 1024 },
 * });
 */
export function transportContract<B extends TransportHarness>(
  options: TransportContractOptions<B>,
): void {
  checkRequired(CAPABILITY_RULES, options.capabilities, ['maxBytes'], 'transportContract()');

  const { describe, it } = options.suite ?? globalSuite('transportContract');
  const timeoutMs = (options.capabilities.eventTimeoutMs ?? 5_000) * 4;
  const rule = (title: string, body: (network: TestNetwork) => Promise<void>) => {
    it(title, () => withNetwork(options, body), timeoutMs);
  };

  describe('transport contract', () => {
    linkTests(rule);
    messageTests(rule);
    sizeTests(rule);
    closeTests(rule);
    abortTests(rule);
  });
}

const CAPABILITY_RULES: Rules<TransportCapabilities> = {
  maxBytes: /* @__PURE__ */ integer(1),
  eventTimeoutMs: DURATION,
  quietMs: DURATION,
};

type Test = (title: string, body: (network: TestNetwork) => Promise<void>) => void;

function linkTests(it: Test): void {
  it('links two transports in a cluster, and any peer id it reports is correct', async (network) => {
    const [one, two] = await network.pair();
    for (const [end, otherId] of [
      [one, 'b'],
      [two, 'a'],
    ] as const) {
      const id = end.recorder.of('linkUp')[0]?.id;
      check(id === undefined || id === otherId, `the link names ${id}, not ${otherId}`);
    }
  });

  it('creates exactly one link when both ends start simultaneously', async (network) => {
    const [one, two] = [network.start('a'), network.start('b')];
    await network.linked(one, two);
    await network.quiet();
    equal(one.recorder.links.length, 1, 'links of the first');
    equal(two.recorder.links.length, 1, 'links of the second');
  });

  it('reports the end of discovery, with or without peers', async (network) => {
    const one = network.start('a');
    await network.until(one, 'discovery 0', () => discovered(one));
    equal(one.recorder.links.length, 0, 'links of a lone transport');
    const two = network.start('b');
    await network.linked(one, two);
    await network.until(two, 'discovery 0', () => discovered(two));
  });

  it('gives a replacement link a new key and keeps it up when the old link closes', async (network) => {
    const [one, two] = await network.pair();
    const oldKey = network.onlyLink(one);

    const again = network.start('b');
    await two.transport.close();
    await network.until(one, 'the old link down', () => isDown(one, oldKey));
    await network.linked(one, again);
    await network.quiet();

    const newKey = network.onlyLink(one);
    check(newKey !== oldKey, 'the key of the old link was used again');
    const keys = one.recorder.of('linkUp').map(({ peer }) => peer);
    equal(new Set(keys).size, keys.length, 'different keys among the links that came up');

    await network.delivers(one, again, 'control');
    await network.delivers(again, one, 'data');
  });
}

function messageTests(it: Test): void {
  it('whole messages arrive in both directions and on both lanes', async (network) => {
    const [one, two] = await network.pair();
    for (const lane of ['control', 'data'] as const) {
      await network.delivers(one, two, lane);
      await network.delivers(two, one, lane);
    }
  });

  it('keeps working after an empty message', async (network) => {
    const [one, two] = await network.pair();
    one.transport.send(network.onlyLink(one), new Uint8Array(0), 'control');
    await network.delivers(one, two, 'control');
  });

  it('preserves order within a lane', async (network) => {
    const [one, two] = await network.pair();
    const key = network.onlyLink(one);

    const sent: Record<Lane, number[]> = { control: [], data: [] };
    for (let index = 0; index < 200; index += 1) {
      const lane: Lane = index % 3 === 0 ? 'data' : 'control';
      // Varying sizes exposes a transport that sends large messages by a separate path.
      const bytes = new Uint8Array(index % 5 === 0 ? 20_000 : 3);
      bytes.set([lane === 'data' ? 1 : 0, index >> 8, index & 255]);
      if (one.transport.send(key, bytes, lane) !== 'dropped') sent[lane].push(index);
    }

    const total = sent.control.length + sent.data.length;
    await network.until(two, 'all messages', () => two.recorder.of('message').length >= total);
    equal(indexes(two, 0), sent.control.join(), 'order of the control lane');
    equal(indexes(two, 1), sent.data.join(), 'order of the data lane');
  });
}

function sizeTests(it: Test): void {
  it('the largest message arrives whole, and control messages need not wait for it', async (network) => {
    const [one, two] = await network.pair();
    const big = new Uint8Array(network.capabilities.maxBytes);
    for (let index = 0; index < big.length; index += 997) big[index] = index & 255;
    const result = one.transport.send(network.onlyLink(one), big, 'data');
    check(result !== 'dropped', 'the largest message was dropped');
    await network.delivers(one, two, 'control');
    await network.until(two, 'the largest message', () => {
      return two.recorder.of('message').some(({ bytes }) => same(bytes, big));
    });
  });

  it('keeps working without throwing when its buffers overflow', async (network) => {
    const [one, two] = await network.pair();
    const key = network.onlyLink(one);
    const part = new Uint8Array(Math.min(network.capabilities.maxBytes, 8 * 1024 * 1024));
    for (let round = 0; round < 4; round += 1) one.transport.send(key, part, 'data');
    await network.delivers(one, two, 'control');
  });

  it('send() returns dropped for an unknown link', async (network) => {
    const [one] = await network.pair();
    equal(one.transport.send('no such link', Uint8Array.of(1), 'control'), 'dropped', 'result');
    const idle = network.idle('c');
    equal(idle.transport.send('none', Uint8Array.of(1), 'data'), 'dropped', 'before start');
  });
}

function closeTests(it: Test): void {
  it('reports a clean close to the peer after any pending messages', async (network) => {
    const [one, two] = await network.pair();
    const farKey = network.onlyLink(two);
    one.transport.send(network.onlyLink(one), Uint8Array.of(42), 'control');
    await one.transport.close();
    await network.until(two, 'the link down', () => isDown(two, farKey));

    // Hints travel outside the link, so they are not ordered with it.
    const last = two.recorder.reports
      .filter((report) => 'peer' in report && report.type !== 'hint')
      .slice(-2);
    equal(last.map(({ type }) => type).join(), 'message,linkDown', 'last reports');
    equal(two.recorder.of('linkDown')[0]?.why, 'closed', 'why the link went down');
  });

  it('after close(), reports nothing, drops sends, and allows closing again', async (network) => {
    const [one, two] = await network.pair();
    const key = network.onlyLink(one);
    two.transport.send(network.onlyLink(two), Uint8Array.of(7), 'control');

    const closing = one.transport.close();
    const count = one.recorder.reports.length;
    equal(one.transport.send(key, Uint8Array.of(1), 'control'), 'dropped', 'send after close');
    two.transport.send(network.onlyLink(two), Uint8Array.of(8), 'control');

    await closing;
    await one.transport.close();
    await network.quiet();
    equal(one.recorder.reports.length, count, 'reports after close');
  });
}

function abortTests(it: Test): void {
  it('closes when its signal aborts', async (network) => {
    const [one, two] = await network.pair();
    const [key, farKey] = [network.onlyLink(one), network.onlyLink(two)];
    one.abort();
    equal(one.transport.send(key, Uint8Array.of(1), 'control'), 'dropped', 'send after abort');
    await network.until(two, 'the link down', () => isDown(two, farKey));
    equal(two.recorder.of('linkDown')[0]?.why, 'closed', 'why the link went down');
  });

  it('a transport that was never started, or started with an aborted signal, closes quietly', async (network) => {
    await network.idle('a').transport.close();
    const aborted = network.start('b', AbortSignal.abort());
    const other = network.start('c');
    await network.quiet();
    equal(aborted.recorder.links.length + other.recorder.links.length, 0, 'links');
    await aborted.transport.close();
  });
}

/** One transport under test, with what it has reported. */
interface Endpoint {
  readonly id: string;
  readonly transport: Transport;
  readonly recorder: Recorder;
  readonly signal: AbortSignal;
  abort(): void;
}

async function withNetwork<B extends TransportHarness>(
  options: TransportContractOptions<B>,
  body: (network: TestNetwork) => Promise<void>,
): Promise<void> {
  const harness = await options.setup();
  const network = new TestNetwork(harness, options.capabilities);
  try {
    await body(network);
  } finally {
    await network.close();
    await options.teardown?.(harness);
  }
}

/** The transports of one test. */
class TestNetwork {
  readonly capabilities: TransportCapabilities;
  readonly #harness: TransportHarness;
  readonly #endpoints: Endpoint[] = [];

  constructor(harness: TransportHarness, capabilities: TransportCapabilities) {
    this.#harness = harness;
    this.capabilities = capabilities;
  }

  idle(id: string): Endpoint {
    const controller = new AbortController();
    const transport = this.#harness.transport(id);
    const { signal } = controller;
    const abort = () => controller.abort();
    const endpoint = { id, transport, recorder: new Recorder(), signal, abort };
    this.#endpoints.push(endpoint);
    return endpoint;
  }

  start(id: string, signal?: AbortSignal): Endpoint {
    const endpoint = this.idle(id);
    endpoint.transport.start(endpoint.recorder, {
      cluster: this.#harness.cluster ?? 'contract',
      id,
      instance: crypto.randomUUID(),
      signal: signal ?? endpoint.signal,
    });
    return endpoint;
  }

  async pair(): Promise<[Endpoint, Endpoint]> {
    const one = this.start('a');
    const two = this.start('b');
    await this.linked(one, two);
    return [one, two];
  }

  async linked(one: Endpoint, two: Endpoint): Promise<void> {
    for (const endpoint of [one, two]) {
      await this.until(
        endpoint,
        `${endpoint.id} has a link`,
        () => endpoint.recorder.links.length > 0,
      );
    }
  }

  onlyLink(endpoint: Endpoint): string {
    const [key] = endpoint.recorder.links;
    equal(endpoint.recorder.links.length, 1, `links of ${endpoint.id}`);
    return key as string;
  }

  async delivers(from: Endpoint, to: Endpoint, lane: Lane): Promise<void> {
    const bytes = crypto.getRandomValues(new Uint8Array(64));
    const result = from.transport.send(this.onlyLink(from), bytes, lane);
    check(result !== 'dropped', `a message from ${from.id} was dropped`);
    const key = this.onlyLink(to);
    await this.until(to, `the message from ${from.id} at ${to.id}`, () => {
      return to.recorder
        .of('message')
        .some((report) => report.peer === key && same(report.bytes, bytes));
    });
  }

  until(endpoint: Endpoint, what: string, met: () => boolean): Promise<void> {
    return endpoint.recorder.until(what, met, this.capabilities.eventTimeoutMs ?? 5_000);
  }

  /** Waits for a fixed time, which is the only way to observe that nothing happens. */
  quiet(): Promise<void> {
    return new Promise((resolve) => setTimeout(resolve, this.capabilities.quietMs ?? 50));
  }

  async close(): Promise<void> {
    await Promise.all(this.#endpoints.map(({ transport }) => transport.close()));
  }
}

function discovered({ recorder }: Endpoint): boolean {
  return recorder.of('discovery').at(-1)?.pending === 0;
}

function isDown({ recorder }: Endpoint, key: string): boolean {
  return recorder.of('linkDown').some(({ peer }) => peer === key);
}

function indexes({ recorder }: Endpoint, lane: 0 | 1): string {
  const numbered = recorder.of('message').filter(({ bytes }) => bytes[0] === lane);
  return numbered.map(({ bytes }) => ((bytes[1] ?? 0) << 8) | (bytes[2] ?? 0)).join();
}
