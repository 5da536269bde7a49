import type { Simulation } from '@doyen/core/testing';
import { expect } from 'vitest';
import { type Actions, type RollbackEvent, replicated } from '../../src/replicated/index.ts';
import { drive, listOn } from './room.ts';

export const MiB = 1024 * 1024;

export const range = (length: number): number[] => Array.from({ length }, (_, at) => at);

/** Opens a state named `app` on every running node, and returns a lookup of its replicas. */
export async function openApp<State extends object, A extends Actions<State>>(
  sim: Simulation,
  initialValue: State,
  actions: A,
) {
  const app = (id: string) => replicated(sim.node(id), 'app', initialValue, { actions });
  await drive(sim, Promise.all(sim.running.map((id) => app(id).ready())));
  await sim.run(1000);
  return app;
}

/** Resolves to the promise's value, or to its error's code. */
export const outcomeOf = (promise: Promise<unknown>): Promise<unknown> =>
  promise.catch((error) => error.code ?? error);

export function codesOf(sim: Simulation, id: string, type: 'fault' | 'violation') {
  return sim.node(id).events.flatMap((event) => (event.type === type ? [event.code] : []));
}

export const leaderOf = (sim: Simulation, id: string) =>
  sim.node(id).leadership.current?.id as string;

/** Collects the list's `rollback` events by node. Nodes that had none are absent. */
export function watchRollbacks(sim: Simulation, ids = sim.running) {
  const rollbacks: Record<string, Omit<RollbackEvent<string[]>, keyof Event>[]> = {};
  for (const id of ids) {
    listOn(sim, id).addEventListener('rollback', ({ previous, calls, changed, isTruncated }) => {
      // `add` returns its position, which every replay changes (R23d).
      if (changed.length > 0 && calls.length === 0 && !isTruncated) return;
      rollbacks[id] = [...(rollbacks[id] ?? []), { previous, calls, isTruncated }];
    });
  }
  return rollbacks;
}

/** Partitions the network until each side has evicted the others. */
export async function split(sim: Simulation, ...groups: string[][]): Promise<void> {
  sim.net.partition(groups);
  await sim.run(35_000);
}

export async function heal(sim: Simulation): Promise<void> {
  sim.net.heal();
  await sim.run(15_000);
}

/** Heals the network, and expects every running node's list to settle on `value`. */
export async function healTo(sim: Simulation, value: readonly string[]): Promise<void> {
  await heal(sim);
  for (const id of sim.running) {
    const { value: actual, pending } = listOn(sim, id);
    expect({ value: actual, pending }, id).toEqual({ value, pending: 0 });
  }
}

/** Adds `count` numbered items to the list without waiting in between, and returns them. */
export async function addMany(sim: Simulation, id: string, count: number, prefix = id) {
  const items = range(count).map((at) => `${prefix} ${at}`);
  const { add } = listOn(sim, id).actions;
  await drive(sim, Promise.all(items.map((item) => add(item))));
  return items;
}

/** Makes `count` calls that change nothing. They still fill the log, and add to a side's stake. */
export async function readMany(sim: Simulation, id: string, count: number, input = {}) {
  const { read } = listOn(sim, id).actions;
  await drive(sim, Promise.all(range(count).map(() => read(input))));
}
