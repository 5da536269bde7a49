import { onTestFinished, vi } from 'vitest';
import type { Definition, HostContext } from '../../../src/features/shared/definition.ts';
import { environment } from '../../../src/features/shared/environment.ts';
import { Participant } from '../../../src/features/shared/participant.ts';
import type { DoyenNode } from '../../../src/index.ts';
import { type SimulateOptions, simulate } from '../../../src/testing/simulator/simulate.ts';

/** What a tab has seen, in order: events, `'gap'`, and each new value. */
export type Seen = number | 'gap' | `value ${number}`;

/**
 * Simulated tabs that share a connection to a server, which numbers its messages and replays them
 * from a cursor. The factory emits each message, and publishes its number as the cursor.
 */
export function simulateFeed(options: Partial<SimulateOptions> = {}, nextVersion = () => 0) {
  const listen = vi.spyOn(environment, 'listen').mockReturnValue();
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  onTestFinished(() => {
    listen.mockRestore();
    warn.mockRestore();
  });
  const server = { sent: 0 };
  /** By tab. A restarted tab starts a new list. */
  const seen = new Map<string, Seen[]>();
  /** Called with a tab's id whenever it gets an event. */
  const onEvent = vi.fn<(id: string) => void>();
  /** Called with a tab's id whenever its factory starts. */
  const onConnect = vi.fn<(id: string) => void>();
  const contexts = new Map<string, HostContext>();
  const participants = new Map<string, Participant>();
  /** Called whenever a tab's factory starts, so that it can pass a handler to `onTopic()`. */
  const onContext = vi.fn<(node: DoyenNode, context: HostContext) => void>();

  function connect(node: DoyenNode, context: HostContext): void {
    const { emit, publish, signal } = context;
    let cursor = context.previous as number;
    const read = (): void => {
      if (signal.aborted) return;
      node.engine.platform.alarm(read, 5);
      while (cursor < server.sent) {
        emit(++cursor);
        publish(cursor);
      }
    };
    contexts.set(node.id, context);
    onConnect(node.id);
    onContext(node, context);
    read();
  }

  function started(node: DoyenNode): void {
    const list: Seen[] = [];
    let value: unknown = 0;
    seen.set(node.id, list);
    const factory = (context: HostContext) => connect(node, context);
    const participant = new Participant(
      node,
      { ...DEFINITION, factory, version: nextVersion() },
      '',
      {
        onEvent(event) {
          list.push(event as number);
          onEvent(node.id);
        },
        onGap: () => list.push('gap'),
        onChange(snapshot) {
          if (snapshot.value !== value) list.push(`value ${snapshot.value as number}`);
          value = snapshot.value;
        },
        isRejoining: false,
      },
    );
    participants.set(node.id, participant);
  }

  const sim = simulate({ engine: 'tabs', seed: 1, started, ...options });
  const leader = () => sim.awake.find((id) => sim.node(id).leadership.isSelf) as string;
  return {
    sim,
    server,
    seen,
    warn,
    onEvent,
    onConnect,
    onContext,
    participants,
    leader,
    context: () => contexts.get(leader()) as HostContext,
    /** A tab's events and gaps. */
    heard: (id: string) => (seen.get(id) ?? []).filter((it) => !`${it}`.startsWith('value')),
    /** Lets time pass, with a message every 10 ms. */
    async traffic(ms: number): Promise<void> {
      for (let elapsed = 0; elapsed < ms; elapsed += 10) {
        server.sent += 1;
        await sim.run(10);
      }
    },
  };
}

export const upTo = (length: number): number[] => Array.from({ length }, (_, index) => index + 1);

export const DEFINITION: Omit<Definition, 'factory'> = {
  name: 'feed',
  initial: 0,
  idempotent: [],
  version: 0,
  idleTimeoutMs: undefined,
  openTimeoutMs: 25_000,
  hangTimeoutMs: 3000,
  preferVisible: undefined,
  workerHangTimeoutMs: 20_000,
  debug: false,
};
