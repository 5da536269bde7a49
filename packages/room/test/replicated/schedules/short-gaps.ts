// Keeps a minority that has met the majority again from forking a second time (R11). That fork
// would have the majority's stake and its own replays, and could rightly win the merge.
//
// Short partitions are not enough for that. R11 counts from the last message of a quorum, and a
// brief, lossy link to one member may not bring any, so that several gaps add up to one.
import type { World } from './world.ts';

/** The silence that a gap of 3 s can cause, because it may begin just before a heartbeat. */
const MAX_SILENCE_MS = 4000;

export class ShortGaps {
  readonly #world: World;
  readonly #lossRate: number;
  /** For each pair across the partition, how long ago the minority's member heard the other. */
  readonly #silences: (() => number)[];

  /** Create this while the minority is still cut off. */
  constructor(world: World, minority: readonly string[], lossRate: number) {
    const { sim } = world;
    const majority = sim.ids.filter((id) => !minority.includes(id));
    this.#world = world;
    this.#lossRate = lossRate;
    this.#silences = minority.flatMap((listener) => {
      const { heardAt, uptime } = sim.node(listener).engine.topology;
      const createdAt = uptime();
      return majority.map((id) => () => {
        const at = heardAt(sim.node(id).instance);
        return at > createdAt ? uptime() - at : 0;
      });
    });
  }

  /** Like `World.run()`, but heals the network and returns early if a silence gets too long. */
  async run(minMs: number, maxMs: number): Promise<void> {
    const world = this.#world;
    const isSilent = (ms: number) => this.#silences.some((silence) => silence() >= ms);
    await world.runUntil(() => isSilent(MAX_SILENCE_MS), world.between(minMs, maxMs));
    if (!isSilent(MAX_SILENCE_MS)) return;

    world.sim.net.heal();
    world.sim.net.loss(0);
    await world.eventually('stuck', 'a healed link stayed silent', () => !isSilent(1000));
    world.sim.net.loss(this.#lossRate);
  }
}
