// Three people use a list for a week. Nobody is ever offline, but they come and go at different
// times, so the room keeps forking. The checker compares the final list with what they meant.

import { type Simulation, simulate } from '@doyen/core/testing';
import { between, seededRandom } from '../../../../core/src/testing/simulator/sim-random.ts';
import type { Replicated } from '../../../src/replicated/index.ts';
import { drive } from '../room.ts';
import type { Build } from '../schedules/build.ts';
import { APPS, type App, actionsOf, type Input, type Item, type List, SLOTS } from './apps.ts';

type Actions = ReturnType<typeof actionsOf>;

/** What the author of a call meant, and last heard of it. */
interface Intent {
  readonly tag: string;
  readonly name: keyof Actions;
  /** The items that it was aimed at, as its author saw them. */
  readonly targets: readonly Item[];
  isRejected: boolean;
}

export interface Verdict {
  readonly violations: string[];
  readonly callCount: number;
  readonly rejectedCount: number;
}

const PEOPLE = ['ann', 'bob', 'cat'];
const VISITS = 14;
const HOUR_MS = 3_600_000;
const NAMES = ['add', 'add', 'add', 'add', 'toggle', 'toggle', 'remove', 'remove', 'like'] as const;

export async function runWeek(build: Build, app: App, seed: number): Promise<Verdict> {
  const week = new Week(build, app, seed);
  for (let visit = 0; visit < VISITS; visit += 1) await week.visit();
  return week.judge();
}

class Week {
  readonly #build: Build;
  readonly #app: App;
  readonly #sim: Simulation;
  readonly #random: () => number;
  readonly #intents = new Map<string, Intent>();
  readonly #violations: string[] = [];

  constructor(build: Build, app: App, seed: number) {
    this.#build = build;
    this.#app = app;
    this.#sim = simulate({ seed, nodes: 0, latencyMs: [10, 60] });
    this.#random = seededRandom(seed, 2 ** 30);
  }

  /** One person, or sometimes two, make a few calls and leave. */
  async visit(): Promise<void> {
    const sim = this.#sim;
    const rooms = await this.#open([...new Set([this.#pick(PEOPLE), ...this.#maybe(PEOPLE)])]);
    for (let count = this.#between(1, 5); count > 0; count -= 1) await this.#act(this.#pick(rooms));
    for (const id of [...sim.running]) {
      sim.leave(id);
      await sim.run(1000);
    }
    await sim.run(this.#between(HOUR_MS, 23 * HOUR_MS));
  }

  async judge(): Promise<Verdict> {
    const [room] = await this.#open(PEOPLE);
    const list = (room as Room).value as List;
    const items = APPS[this.#app].read(list);
    const all = [...this.#intents.values()];
    const check = (isRight: boolean, violation: string) =>
      isRight || this.#violations.push(violation);
    for (const { tag, name, isRejected } of all) {
      const isHarmless = name === 'like' || (name === 'add' && !APPS[this.#app].isContended);
      check(!isHarmless || !isRejected, `needless-rejection: ${tag}`);
      if (name !== 'add') continue;
      const item = items.find(({ text }) => text === tag);
      const aimed = all.filter(({ targets }) => targets.some(({ text }) => text === tag));
      const applied = aimed.filter((intent) => !intent.isRejected);
      const isDeleted = isRejected || applied.some((intent) => intent.name !== 'toggle');
      check(item !== undefined || isDeleted, `vanished: ${tag}`);
      check(item === undefined || !isDeleted, `returned: ${tag}`);
      check(!item || isDeleted || item.isDone === (applied.length % 2 === 1), `toggled: ${tag}`);
      // A deletion must not erase an accepted toggle that its author has not seen.
      const deletion = applied.find((intent) => intent.name !== 'toggle');
      const seen = deletion?.targets.find(({ text }) => text === tag);
      const toggleCount = applied.filter((intent) => intent.name === 'toggle').length;
      check(!seen || seen.isDone === (toggleCount % 2 === 1), `erased: ${tag}`);
      // Items move all the time, which must not matter if only one call was ever aimed at this one.
      const [only] = aimed;
      if (this.#app === 'ids from call.id' && aimed.length === 1 && only?.name !== 'reset')
        check(applied.length === 1, `needless-rejection: ${only?.tag}`);
    }
    check(list.likes === all.filter(({ name }) => name === 'like').length, 'lost-like');
    const rejectedCount = all.filter(({ isRejected }) => isRejected).length;
    return { violations: this.#violations, callCount: all.length, rejectedCount };
  }

  /** Loads a page for each person, and waits until they agree. */
  async #open(people: readonly string[]): Promise<Room[]> {
    const sim = this.#sim;
    const rooms = people.map((person) => {
      const node = sim.add(`${person}-${sim.ids.length}`, { device: person });
      const initial: List = { nextId: 1, likes: 0, items: APPS[this.#app].empty() };
      const actions = actionsOf(this.#app, this.#random);
      const room = this.#build.replicated(node, 'list', initial, { actions, overwrite: ['like'] });
      room.addEventListener('rollback', ({ calls, isTruncated }) => {
        if (isTruncated) this.#violations.push(`truncated: ${person}`);
        for (const { input, fate } of calls)
          (this.#intents.get(input.tag) as Intent).isRejected = fate === 'rejected';
      });
      return room;
    });
    await drive(sim, Promise.all(rooms.map((room) => room.ready())));
    if (rooms.length > 1) await sim.run(5000);
    await sim.runUntil(() => rooms.every(({ pending }) => pending === 0));
    return rooms;
  }

  async #act(room: Room): Promise<void> {
    const { read, names = NAMES } = APPS[this.#app];
    const items = read(room.value as List);
    const index = this.#between(0, Math.max(0, items.length - 1));
    const item = items[index];
    const name = !item ? 'add' : this.#random() < 0.04 ? 'reset' : this.#pick(names);
    const tag = `${name} ${this.#intents.size}`;
    const isAimed = item && (name === 'toggle' || name === 'remove');
    const targets = name === 'reset' ? items : isAimed ? [item] : [];
    const target = isAimed ? (item.id ?? index) : findFreeSlot(items, this.#intents.size);
    const input: Input = { tag, target };
    this.#intents.set(tag, { tag, name, targets, isRejected: false });
    await drive(this.#sim, room.actions[name](input));
    await this.#sim.run(300);
  }

  #between(min: number, max: number): number {
    return between(this.#random, [min, max]);
  }

  #pick<T>(list: readonly T[]): T {
    return list[this.#between(0, list.length - 1)] as T;
  }

  #maybe<T>(list: readonly T[]): T[] {
    return this.#random() < 0.5 ? [this.#pick(list)] : [];
  }
}

/**
 * The search starts at one of a few slots, so that people who are apart sometimes choose the same.
 */
function findFreeSlot(items: readonly Item[], callCount: number): number {
  const slots = Array.from({ length: SLOTS }, (_, at) => (4 * callCount + at) % SLOTS);
  const slot = slots.find((each) => items.every(({ id }) => id !== each));
  if (slot === undefined) throw new Error('The list is full. Raise SLOTS.');
  return slot;
}

type Room = Replicated<List, Actions>;
