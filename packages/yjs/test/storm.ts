import type * as Y from 'yjs';
import type { ProviderCluster, Tab } from './provider-cluster.ts';
import { runAs } from './virtual-platform.ts';

const OTHER_ROOMS = Array.from({ length: 20 }, (_, index) => `other-${index}`);

/** Generates seeded random edits and faults, while other documents open and close. */
export class Storm {
  readonly #cluster: ProviderCluster;
  readonly #random: () => number;
  /** Every inserted piece of text, with its author. */
  readonly #pieces: { readonly text: string; readonly tab: Tab }[] = [];
  /** Tabs that were told to leave. They count as running until they have finished. */
  readonly #leavers = new Set<string>();
  /** The latest provider of each tab for each of `OTHER_ROOMS`, whether open or destroyed. */
  readonly #others = new Map<string, Tab>();
  #editCount = 0;

  constructor(cluster: ProviderCluster, seed: number) {
    this.#cluster = cluster;
    this.#random = generator(seed);
  }

  async rage(ms: number): Promise<void> {
    const { sim } = this.#cluster;
    const end = sim.now + ms;
    await sim.run(100);
    while (sim.now < end) {
      await sim.run(this.#random() * 400);
      if (this.#random() < 0.12) this.#fault();
      else this.#editSomewhere();
      if (this.#random() < 0.5) this.#openOrClose();
    }
  }

  /** Heals all faults. Crashed tabs stay dead. */
  async calm(): Promise<void> {
    const { sim } = this.#cluster;
    for (const id of sim.running) {
      sim.resume(id);
      // The node may have finished leaving in the meantime.
      if (!sim.running.includes(id)) continue;
      sim.throttle(id, 0);
      this.#cluster.act(id, ({ provider }) => provider.connect());
    }
    sim.net.heal();
    sim.net.loss(0);
    if (sim.running.every((id) => this.#leavers.has(id))) sim.add('last');
    await sim.run(1);
  }

  /** Returns the pieces that are missing or duplicated in a surviving tab. */
  misplaced(): string[] {
    const text = this.#cluster.running[0]?.doc.getText('text').toString() ?? '';
    const living = new Set(this.#cluster.running);
    return this.#pieces
      .filter(({ text: piece, tab }) => {
        const count = text.split(piece).length - 1;
        return living.has(tab) ? count !== 1 : count > 1;
      })
      .map(({ text: piece }) => piece);
  }

  /** For each of the other documents, the surviving tabs that have it open. */
  get otherRooms(): Tab[][] {
    const { running } = this.#cluster.sim;
    const open = [...this.#others.values()].filter(
      ({ id, provider }) => running.includes(id) && provider.shouldConnect,
    );
    return OTHER_ROOMS.map((room) => open.filter(({ provider }) => provider.room === room));
  }

  #openOrClose(): void {
    const id = this.#pick(this.#awake())?.id;
    const room = this.#pick(OTHER_ROOMS);
    if (!id || !room) return;

    const key = `${id}/${room}`;
    const previous = this.#others.get(key);
    if (previous?.provider.shouldConnect) {
      runAs(id, () => previous.provider.destroy());
      return;
    }

    const tab = this.#cluster.open(id, room, this.#random() < 0.5 ? previous?.doc : undefined);
    this.#others.set(key, tab);
    runAs(id, () => tab.doc.getText('text').insert(0, `<${key}>`));
    // The user moves on before any member has answered.
    if (this.#random() < 0.3) runAs(id, () => tab.provider.destroy());
  }

  #editSomewhere(): void {
    const tab = this.#pick(this.#awake());
    if (tab) runAs(tab.id, () => this.#edit(tab));
  }

  #edit(tab: Tab): void {
    const { doc, id } = tab;
    this.#editCount += 1;
    const text = `<${id}.${this.#editCount}>`;
    const into = doc.getText('text');
    this.#pieces.push({ text, tab });
    into.insert(boundary(into, this.#random()), text);
    if (this.#random() < 0.3) doc.getMap('map').set(`k${this.#editCount % 7}`, this.#editCount);
    const scratch = doc.getText('scratch');
    if (this.#random() < 0.4) scratch.insert(Math.floor(this.#random() * scratch.length), 'abc');
    if (this.#random() < 0.4 && scratch.length > 0) {
      scratch.delete(Math.floor(this.#random() * scratch.length), 1);
    }
  }

  #fault(): void {
    const { sim } = this.#cluster;
    const kind = Math.floor(this.#random() * 13);
    const tab = this.#pick(this.#cluster.running);
    if (kind === 0 && sim.running.length > 2 && tab) sim.crash(tab.id);
    if (kind === 1 && sim.ids.length < 12) sim.add(`m${sim.ids.length}`);
    if (kind === 2 && tab) sim.pause(tab.id);
    if (kind === 3) for (const { id } of this.#cluster.running) sim.resume(id);
    if (kind === 4) this.#partition();
    if (kind === 5) sim.net.heal();
    if (kind === 6) sim.net.loss(this.#random() * 0.2);
    if (kind === 7) sim.net.loss(0);
    if (kind === 9 && tab) sim.freeze(tab.id);
    if (kind === 10 && tab) sim.throttle(tab.id, this.#random() < 0.5 ? 0 : 1_000);
    if (kind === 8 && sim.running.length > 2 && tab) this.#leave(tab);
    if (kind >= 11) this.#toggleConnection(this.#pick(this.#awake()));
  }

  #leave({ id }: Tab): void {
    this.#leavers.add(id);
    this.#cluster.sim.leave(id);
  }

  #toggleConnection(tab: Tab | undefined): void {
    if (!tab) return;
    const { id, provider } = tab;
    runAs(id, () => (provider.shouldConnect ? provider.disconnect() : provider.connect()));
  }

  #partition(): void {
    const { sim } = this.#cluster;
    const [one, two] = [[] as string[], [] as string[]];
    for (const id of sim.running) (this.#random() < 0.5 ? one : two).push(id);
    sim.net.partition([one, two]);
  }

  #awake(): Tab[] {
    return this.#cluster.sim.awake
      .map((id) => this.#cluster.tabs.get(id))
      .filter((tab) => tab !== undefined);
  }

  #pick<T>(from: readonly T[]): T | undefined {
    return from[Math.floor(this.#random() * from.length)];
  }
}

/** Picks an index that does not split a piece. */
function boundary(text: Y.Text, random: number): number {
  const ends = [...text.toString().matchAll(/>/g)].map(({ index }) => index + 1);
  return [0, ...ends][Math.floor(random * (ends.length + 1))] ?? 0;
}

function generator(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}
