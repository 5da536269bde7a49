import { expect, onTestFinished, vi } from 'vitest';
import { pause } from '../../../src/base/promise.ts';
import type { Definition } from '../../../src/features/shared/definition.ts';
import { environment } from '../../../src/features/shared/environment.ts';
import { createFeed } from '../../../src/features/shared/feed/tab-feed.ts';
import type { FeedContext, SharedFeed } from '../../../src/features/shared/index.ts';
import { Resource } from '../../../src/features/shared/resource.ts';
import type { DoyenNode } from '../../../src/index.ts';
import { seededRandom } from '../../../src/testing/simulator/sim-random.ts';
import { simulate } from '../../../src/testing/simulator/simulate.ts';
import { DEFINITION } from '../simulated-feed.ts';

/**
 * - `opaque`: each event has a cursor that says nothing about its order.
 * - `numeric`: each event has a number, and the feed has `compare`.
 * - `batched`: each connection cuts the log into batches of its own, with one cursor each.
 * - `foreign`: a snapshot's cursor lies between those of two events, and the feed has `compare`.
 * - `foreign, unordered`: the same without `compare`.
 */
export const CURSORS = ['opaque', 'numeric', 'batched', 'foreign', 'foreign, unordered'] as const;

interface Listener {
  readonly id: string;
  /** The last event that it has, from a snapshot or a delivery. */
  latest: number;
  snapshots: number;
  stop(): void;
}

/**
 * Simulated tabs with one listener each, and a server whose events are the numbers from 1 up. Every
 * delivery is checked against the listener's previous one, or its snapshot.
 */
export function simulateWorld(cursors: (typeof CURSORS)[number], seed = 1) {
  const spies = [
    vi.spyOn(environment, 'listen').mockReturnValue(),
    vi.spyOn(environment, 'isBrowser').mockReturnValue(true),
    vi.spyOn(console, 'warn').mockReturnValue(),
  ];
  const random = seededRandom(seed, 97);
  const pick = <T>(choices: readonly T[]) => choices[Math.floor(random() * choices.length)] as T;
  const server = { sent: 0, oldest: 0, isDown: false, connects: 0, padding: '' };
  /** The open connections, and their tabs. */
  const connections = new Map<FeedContext<Message>, string>();
  const handles = new Map<string, SharedFeed<void, Message>>();
  const listeners = new Set<Listener>();
  const violations: string[] = [];
  const onDelivery = vi.fn<(id: string) => void>();
  onTestFinished(() => {
    for (const listener of listeners) listener.stop();
    for (const spy of spies) spy.mockRestore();
  });

  const reverse = (text: string) => [...text].reverse().join('');
  const encode = (offset: number) => (cursors === 'opaque' ? reverse(`${offset}`) : offset);
  const decode = (cursor: string) =>
    Math.floor(Number(cursors === 'opaque' ? reverse(cursor) : cursor) / SPACING);
  let snapshotCount = 0;

  async function connect({ id, engine: { platform } }: DoyenNode, context: FeedContext<Message>) {
    const { after, emit, expired, fail, signal, sleep } = context;
    server.connects += 1;
    connections.set(context, id);
    signal.onabort = () => connections.delete(context);
    await sleep(pick([1, 20, 150]));

    let sent = after === undefined ? server.sent : decode(after);
    const poll = (): void => {
      if (server.isDown) fail(new Error('The server is down'));
      else if (sent < server.oldest) expired();

      while (!signal.aborted && sent < server.sent) {
        const length = Math.min(cursors === 'batched' ? pick([1, 3, 50]) : 1, server.sent - sent);
        const numbers = Array.from({ length }, () => ++sent);
        emit({ numbers, padding: server.padding }, encode(sent * SPACING));
      }
      if (!signal.aborted) platform.alarm(poll, pick([5, 5, 30]));
    };
    poll();
  }

  /** @param saved - The last event of a saved copy, which the listener restores first. */
  function listen({ id, engine: { platform } }: DoyenNode, saved?: number): void {
    const stop = handles.get(id)?.listen(
      ({ numbers }) => {
        for (const number of numbers) {
          if (number !== listener.latest + 1) {
            violations.push(`${id} got ${number} after ${listener.latest} in ${sim.where()}`);
          }
          listener.latest = number;
        }
        onDelivery(id);
      },
      {
        async onGap({ isExpired }) {
          const latest = isExpired ? server.sent : (saved ?? server.sent);
          const offset = cursors.startsWith('foreign') ? ++snapshotCount % SPACING : 0;
          await pause(platform, pick([0, 10, 300]));
          if (server.isDown) throw new Error('The server is down');

          listener.latest = latest;
          listener.snapshots += 1;
          return encode(latest * SPACING + offset);
        },
      },
    );
    const listener: Listener = {
      id,
      latest: NaN,
      snapshots: 0,
      stop: () => listeners.delete(listener) && stop?.(),
    };
    listeners.add(listener);
  }

  function started(node: DoyenNode): void {
    // A crashed tab has had no chance to clean up.
    for (const listener of listeners) if (listener.id === node.id) listener.stop();
    for (const [context, id] of connections) if (id === node.id) connections.delete(context);

    const isOrdered = cursors === 'numeric' || cursors === 'foreign';
    const definition: Definition = {
      ...DEFINITION,
      idleTimeoutMs: Infinity,
      factory: (context: unknown) => connect(node, context as FeedContext<Message>),
      feed: {
        compare: isOrdered ? (a, b) => Number(a) - Number(b) : undefined,
        create: (resource) => createFeed(resource, node.engine.platform),
      },
    };
    const { handle } = new Resource(definition, '').copy({ join: async () => node });
    handles.set(node.id, handle as unknown as SharedFeed<void, Message>);
    listen(node);
  }

  const browser = seed % 2 ? 'chromium' : 'webkit';
  const sim = simulate({ engine: 'tabs', seed, browser, nodes: 3, candidate: false, started });

  return {
    sim,
    server,
    connections,
    handles,
    listeners,
    onDelivery,
    listen,
    pick,
    leader: () => sim.awake.find((id) => sim.node(id).leadership.isSelf) as string,

    async traffic(ms: number): Promise<void> {
      for (let elapsed = 0; elapsed < ms; elapsed += 25) {
        server.sent += pick([0, 1, 1, 3]);
        await sim.run(25);
      }
    },

    /** Checks that no delivery was wrong, and that everyone catches up on one connection. */
    async check(): Promise<void> {
      await sim.run(30_000);
      server.sent += 1;
      await sim.run(1000);

      const live = [...listeners].filter(({ id }) => sim.awake.includes(id));
      expect(violations).toEqual([]);
      expect(new Set(live.map(({ latest }) => latest))).toEqual(new Set([server.sent]));
      expect([...connections.values()].filter((id) => sim.awake.includes(id))).toHaveLength(1);
    },
  };
}

interface Message {
  readonly numbers: number[];
  readonly padding: string;
}

/** Leaves room for foreign cursors between those of two events. */
const SPACING = 100;
