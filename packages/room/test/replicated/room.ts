import { quorum } from '@doyen/core';
import { type SimulateOptions, type Simulation, simulate } from '@doyen/core/testing';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';

export const MODES = ['tabs', 'devices', 'quorum'] as const;
export type Mode = (typeof MODES)[number];

/** Three nodes by default. With a quorum, `n1` to `n3` are the voters. */
export function simulateMode(mode: Mode, options: Partial<SimulateOptions> = {}): Simulation {
  return simulate({
    seed: 1,
    ...(mode === 'tabs' && { engine: 'tabs' }),
    ...(mode === 'quorum' && { election: () => quorum({ voters: ['n1', 'n2', 'n3'] }) }),
    ...options,
  });
}

/** Runs the simulation until a promise settles, and then settles the same way. */
export async function drive<T>(
  sim: Simulation,
  promise: Promise<T>,
  withinMs = 60_000,
): Promise<T> {
  let isSettled = false;
  void Promise.allSettled([promise]).then(() => {
    isSettled = true;
  });
  await sim.runUntil(() => isSettled, { withinMs });
  return promise;
}

/** Opens, or returns, a node's replica of a list. */
export function listOn(sim: Simulation, id: string) {
  return replicated(sim.node(id), 'list', [] as string[], {
    actions: {
      add: (list, item: string) => list.push(item),
      claim(list, item: string) {
        if (list.includes(item)) throw new Error(`${item} is taken`);
        list.push(item);
      },
      remove: (list, item: string) => void list.splice(list.indexOf(item), 1),
      /** Changes nothing, whatever the size of its input and result. */
      read: (_list, input?: { padding?: string; bytes?: number }) => 'x'.repeat(input?.bytes ?? 0),
      addLater(_list, { item, ms }: { item: string; ms: number }, call: ActionContext) {
        call.after(ms, 'add', item);
      },
    },
  });
}

/** A settled cluster in which every node has opened the list. */
export async function room(mode: Mode, options: Partial<SimulateOptions> = {}) {
  const sim = simulateMode(mode, options);
  const list = (id: string) => listOn(sim, id);
  await drive(sim, Promise.all(sim.ids.map((id) => list(id).ready())));
  await sim.run(3000);
  const leader = sim.node('n1').leadership.current?.id as string;
  return {
    sim,
    list,
    leader,
    followers: sim.ids.filter((id) => id !== leader) as [string, string, ...string[]],
    add: (id: string, item: string) => drive(sim, list(id).actions.add(item)),
  };
}
