import { expect, it, onTestFinished, vi } from 'vitest';
import type { HostContext } from '../../../src/features/shared/definition.ts';
import { environment } from '../../../src/features/shared/environment.ts';
import { Participant } from '../../../src/features/shared/participant.ts';
import type { SharedSnapshot } from '../../../src/features/shared/types.ts';
import type { DoyenNode } from '../../../src/index.ts';
import { simulate } from '../../../src/testing/index.ts';
import { DEFINITION } from './simulated-feed.ts';

/** Tabs of a resource that publishes nothing by itself. `n1` leads. */
async function start(initial?: number) {
  const listen = vi.spyOn(environment, 'listen').mockReturnValue();
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  onTestFinished(() => {
    listen.mockRestore();
    warn.mockRestore();
  });

  const contexts = new Map<string, HostContext>();
  const snapshots = new Map<string, SharedSnapshot<unknown>>();
  function started(node: DoyenNode): void {
    const factory = (context: HostContext) => void contexts.set(node.id, context);
    new Participant(node, { ...DEFINITION, initial, factory }, '', {
      onChange: (snapshot) => snapshots.set(node.id, snapshot),
      onEvent: () => undefined,
      onGap: () => undefined,
      isRejoining: false,
    });
  }

  const sim = simulate({ engine: 'tabs', seed: 1, nodes: 1, started });
  await sim.run(1000);
  return { sim, contexts, isReady: (id: string) => snapshots.get(id)?.status === 'ready' };
}

it.each([undefined, 0])(
  'L15: a new tab does not wait for a hung leader that has no value (initial: %s)',
  async (initial) => {
    const { sim, isReady } = await start(initial);
    sim.pause('n1');
    sim.add('n2');
    await sim.runUntil(() => isReady('n2'), { withinMs: 4000 });
  },
);

it.each([undefined, 0])(
  'L15: a new tab waits for the value of a hung leader (initial: %s)',
  async (initial) => {
    const { sim, contexts } = await start(initial);
    contexts.get('n1').publish(7);
    await sim.run(100);
    sim.pause('n1');
    sim.add('n2');
    await sim.run(9000);
    sim.resume('n1');
    await sim.run(1000);
    expect(contexts.get('n2').previous).toBe(7);
  },
);

it('L15: it also waits if an earlier leader, which is still hung, had no value', async () => {
  const { sim, contexts, isReady } = await start();
  sim.pause('n1');
  sim.add('n2');
  await sim.runUntil(() => isReady('n2'));
  contexts.get('n2').publish(7);
  await sim.run(100);

  sim.pause('n2');
  sim.add('n3');
  await sim.run(12_000);
  sim.resume('n2');
  await sim.run(1000);
  expect(contexts.get('n3').previous).toBe(7);
});
