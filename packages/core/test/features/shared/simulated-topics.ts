import { expect } from 'vitest';
import { pause } from '../../../src/base/promise.ts';
import type { simulateFeed } from './simulated-feed.ts';

interface Listener {
  readonly id: string;
  readonly topic: string;
  readonly controller: AbortController;
  /** The last message that it has received, or has fetched in `onGap`. */
  cursor: number | undefined;
  /** The last message that it has received since the last gap. */
  previous: number | undefined;
}

const TOPICS = ['a', 'b', 'c'];

/**
 * Adds topics to a simulated feed. A topic carries every message that the server sends after the
 * subscription takes effect, and no earlier ones. Listeners come and go at random, and the server
 * sometimes refuses or ends a subscription.
 */
export function simulateTopics(feed: ReturnType<typeof simulateFeed>, random: () => number) {
  const { sim, server } = feed;
  const pick = <T>(choices: readonly T[]) => choices[Math.floor(random() * choices.length)] as T;
  const listeners = new Set<Listener>();
  /** By tab, the topics that its latest connection has joined. */
  const joined = new Map<string, Set<string>>();
  const violations: string[] = [];
  const report = (problem: string) => violations.push(`${problem} in ${sim.where()}`);
  let isHealthy = false;
  let deliveryCount = 0;

  feed.onContext.mockImplementation(
    ({ id, engine: { platform } }, { onTopic, signal: connection }) => {
      const topics = new Set<string>();
      joined.set(id, topics);
      onTopic(async ({ topic, emit, fail, signal }) => {
        if (topics.has(topic)) report(`${id} joined ${topic} twice`);
        let isJoining = true;
        topics.add(topic);
        signal.onabort = () => {
          if (isJoining && !connection.aborted) report(`${id} left ${topic} while joining it`);
          topics.delete(topic);
        };
        await pause(platform, pick([0, 50, 400]));
        let cursor = server.sent;
        const read = (): void => {
          if (signal.aborted) return;
          platform.alarm(read, 5);
          while (cursor < server.sent) emit({ topic, number: ++cursor });
          if (!isJoining && !isHealthy && random() < 0.0005) fail(new Error('Kicked'));
        };
        read();
        await pause(platform, pick([0, 50]));
        isJoining = false;
        if (!isHealthy && random() < 0.1) throw new Error('Refused');
      });
    },
  );

  function listen(id: string, topic: string): void {
    const controller = new AbortController();
    const listener: Listener = { id, topic, controller, cursor: undefined, previous: undefined };
    listeners.add(listener);
    feed.participants.get(id)?.listen({
      topic,
      signal: controller.signal,
      onEvent(event) {
        const { topic: actual, number } = event as { topic: string; number: number };
        const { cursor = -Infinity, previous = number - 1 } = listener;
        if (actual !== topic || number > cursor + 1 || number !== previous + 1)
          report(`${id} got ${actual} ${number} in ${JSON.stringify(listener)}`);
        listener.cursor = Math.max(cursor, number);
        listener.previous = number;
        deliveryCount += 1;
      },
      onGap: () => Object.assign(listener, { cursor: server.sent, previous: undefined }),
      onError: () => undefined,
    });
  }

  function stop(listener: Listener): void {
    listener.controller.abort();
    listeners.delete(listener);
  }

  const joinedNow = () => sim.ids.flatMap((id) => [...(joined.get(id) ?? [])]).sort();

  return {
    /** Now and then, starts or stops a listener. */
    change(): void {
      if (random() > 0.1) return;
      const [id, topic] = [pick(sim.awake), pick(TOPICS)];
      const known = [...listeners].find((each) => each.id === id && each.topic === topic);
      if (known) stop(known);
      else if (id && feed.participants.has(id)) listen(id, topic);
    },

    /** Forgets the listeners of a tab that is about to restart. */
    forget(id: string): void {
      for (const listener of listeners) if (listener.id === id) listeners.delete(listener);
      feed.participants.delete(id);
      joined.delete(id);
    },

    /**
     * Ends the faults, then checks that every listener is up to date, and that no topic stays
     * subscribed without a listener.
     */
    async check(): Promise<void> {
      isHealthy = true;
      await sim.run(15_000);
      server.sent += 1;
      await sim.run(100);
      expect(violations).toEqual([]);
      expect(deliveryCount).toBeGreaterThan(0);
      expect([...listeners].filter(({ previous }) => previous !== server.sent)).toEqual([]);
      expect(joinedNow()).toEqual([...new Set([...listeners].map(({ topic }) => topic))].sort());
      for (const listener of listeners) stop(listener);
      await sim.run(100);
      expect(joinedNow()).toEqual([]);
    },
  };
}
