import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import type { Entry, TestPage } from './app/main.ts';

declare const page: TestPage;

/** A tab or worker that has the document open. */
export interface Editor {
  evaluate<Given, Result>(
    run: (given: Given) => Result | Promise<Result>,
    given: Given,
  ): Promise<Result>;
}

/** The editors of one document, by name. */
export class Meeting<Place extends Editor> {
  /** Unique, so that state cannot leak between tests. */
  readonly room = `room-${++meetings}`;
  readonly editors = new Map<string, Place>();

  async enter(name: string, place: Place, how: Omit<Entry, 'name' | 'room'> = {}): Promise<void> {
    const entry = { ...how, name, room: this.room };
    await place.evaluate((who: Entry) => page.enter(who), entry);
    this.editors.set(name, place);
  }

  /** Stops tracking an editor that can no longer respond. */
  lose(name: string): Place {
    const place = this.at(name);
    this.editors.delete(name);
    return place;
  }

  at(name: string): Place {
    const place = this.editors.get(name);
    if (!place) throw new Error(`${name} is not here`);
    return place;
  }

  async write(name: string, text: string): Promise<void> {
    await this.at(name).evaluate((piece: string) => page.write(piece), text);
  }

  /** Waits until each editor is synced and has each piece exactly once. */
  async share(pieces: readonly string[], names = this.names): Promise<void> {
    const countHere = (expected: readonly string[]) => {
      const counts = expected.map((piece) => page.text.split(piece).length - 1);
      return { isSynced: page.isSynced, counts: counts.join() };
    };
    const whole = { isSynced: true, counts: pieces.map(() => 1).join() };
    for (const name of names) {
      await eventually(() => this.at(name).evaluate(countHere, pieces), whole, name);
    }
  }

  /** Waits until each editor has the cursors of all editors, and no others. */
  async shareCursors(): Promise<void> {
    for (const name of this.names) {
      await eventually(() => this.at(name).evaluate(() => page.names, null), this.names, name);
    }
  }

  /** Waits until the editors agree on a leader among them, and returns its name. */
  async leader(names = this.names): Promise<string> {
    const look = () => ({ isLeader: page.isLeader, led: `${page.leader} ${page.epoch}` });
    let leading: string[] = [];
    const count = async () => {
      const views = await Promise.all(names.map((name) => this.at(name).evaluate(look, null)));
      leading = names.filter((_, at) => views[at]?.isLeader);
      return [leading.length, new Set(views.map(({ led }) => led)).size];
    };
    await eventually(count, [1, 1], `one leader of ${names} for all`);
    return leading[0] ?? '';
  }

  get names(): string[] {
    return [...this.editors.keys()].sort();
  }
}

/** Polls `view` from the test process, because a hidden page's timers are throttled. */
export async function eventually<Value>(
  view: () => Promise<Value>,
  expected: Value,
  what: string,
  withinMs = WITHIN_MS,
): Promise<void> {
  const endMs = performance.now() + withinMs;
  for (;;) {
    const seen = await view();
    if (JSON.stringify(seen) === JSON.stringify(expected)) return;
    if (performance.now() > endMs) return expect(seen, what).toEqual(expected);
    await sleep(POLL_MS);
  }
}

let meetings = 0;
/** Generous, because it only guards against hangs. */
const WITHIN_MS = 40_000;
const POLL_MS = 20;
