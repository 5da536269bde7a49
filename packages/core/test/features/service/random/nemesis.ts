import type { World } from './member.ts';
import { hasOnlyOutages, injects, Rng } from './plan.ts';

/**
 * Injects the faults of a schedule, like Jepsen's nemesis. Faults overlap, and each ends by itself.
 */
export class Nemesis {
  readonly #world: World;
  readonly #rng: Rng;
  readonly #onRestart: (id: string) => void;
  #openFaults = 0;

  constructor(world: World, onRestart: (id: string) => void) {
    this.#world = world;
    this.#rng = new Rng(world.plan.seed, 0);
    this.#onRestart = onRestart;
  }

  /** Injects faults for about `durationMs`, stops the workload and waits for the faults to end. */
  async run(durationMs: number): Promise<void> {
    const { plan, sim, history } = this.#world;
    const faults: (() => void)[] = [];
    if (injects(plan, 'pauses')) faults.push(() => this.#pause());
    if (injects(plan, 'crashes')) faults.push(() => this.#restart());
    if (injects(plan, 'network') && !sim.isOfTabs && plan.ids.length > 1)
      faults.push(() => this.#disruptNetwork());
    if (injects(plan, 'outages')) faults.push(() => this.#takeServerDown());
    // Half of the outage schedules have no handovers, to show that an outage causes none.
    if (plan.profile !== 'network' && !hasOnlyOutages(plan)) faults.push(() => this.#handOver());
    const end = sim.now + durationMs;
    while (sim.now < end) {
      await sim.run(this.#rng.int(100, plan.profile === 'factories' ? 15_000 : 4500));
      this.#rng.pick(faults)();
    }
    await sim.run(this.#rng.int(0, 500));
    history.isWriting = false;
    await sim.run(1000);
    history.isActive = false;
    await sim.runUntil(() => this.#openFaults === 0, { withinMs: 120_000 });
    history.log('sim', 'all faults have ended');
  }

  get #leader(): string | undefined {
    const { sim } = this.#world;
    return sim.awake.find((id) => sim.node(id).leadership.isSelf);
  }

  #victim(): string {
    const anyone = this.#rng.pick(this.#world.plan.ids);
    return this.#rng.chance(0.5) ? (this.#leader ?? anyone) : anyone;
  }

  #endAfter(minMs: number, maxMs: number, end: () => void): void {
    this.#openFaults += 1;
    void this.#world.sim.sleep(this.#rng.int(minMs, maxMs)).then(() => {
      this.#openFaults -= 1;
      end();
    });
  }

  #handOver(): void {
    const { sim, history } = this.#world;
    const id = this.#leader;
    if (id === undefined) return;
    const { leadership, members } = sim.node(id);
    const others = members.filter((member) => member.id !== id);
    // A lone leader that resigns sits out for 10 s, so doing it repeatedly would starve calls.
    if (others.length === 0 && leadership.epoch > 1) return;
    const to = others.length > 0 && this.#rng.chance(0.75) ? this.#rng.pick(others).id : null;
    history.log(id, to ? `transfer to ${to}` : 'resign');
    const handover = to ? leadership.transfer(to) : leadership.resign();
    handover.catch((error) => history.log(id, `handover failed: ${error}`));
  }

  #takeServerDown(): void {
    const { history } = this.#world;
    if (history.isServerDown) return;
    history.log('sim', 'the server goes down');
    history.isServerDown = true;
    for (const drop of history.connections) drop();
    // A dropped connection, a restart, or an outage that outlasts the timeout of a call.
    this.#endAfter(0, this.#rng.pick([0, 0, 5000, 60_000]), () => {
      history.log('sim', 'the server is back');
      history.isServerDown = false;
    });
  }

  #pause(): void {
    const { sim } = this.#world;
    const id = this.#victim();
    if (!sim.awake.includes(id)) return;
    if (this.#rng.chance(0.2)) sim.freeze(id);
    else sim.pause(id);
    this.#endAfter(1000, 8000, () => sim.running.includes(id) && sim.resume(id));
  }

  #restart(): void {
    const { sim } = this.#world;
    const id = this.#victim();
    if (!sim.awake.includes(id)) return;
    if (this.#rng.chance(0.4)) sim.leave(id);
    else sim.crash(id);
    this.#endAfter(100, 10_000, () => {
      sim.restart(id);
      this.#onRestart(id);
    });
  }

  #disruptNetwork(): void {
    const { net, ids } = this.#world.sim;
    const rng = this.#rng;
    const victim = this.#victim();
    const others = ids.filter((id) => id !== victim);
    const peer = rng.pick(others);
    const [from, to] = rng.chance(0.5) ? [victim, peer] : [peer, victim];
    const kind = rng.pick([
      'blip',
      'blip',
      'reconnect',
      'stall',
      'stall',
      'relay',
      'isolate',
      'noise',
    ]);
    switch (kind) {
      case 'blip':
        net.cut(from, to, { oneWay: rng.chance(0.5) });
        this.#endAfter(50, 1000, () => net.join(from, to));
        return;
      case 'reconnect':
        net.cut(from, to);
        this.#endAfter(0, 400, () => {
          net.reconnect(from, to);
          net.join(from, to);
        });
        return;
      case 'stall':
        net.stall(from, to, { maxMessages: rng.int(0, 16) });
        this.#endAfter(500, 10_000, () => net.unstall(from, to));
        return;
      case 'relay':
        // Long enough for traffic to be routed through the other members.
        net.cut(from, to, { oneWay: rng.chance(0.5) });
        this.#endAfter(4000, 15_000, () => net.join(from, to));
        return;
      case 'isolate': {
        const durationMs = rng.int(1000, 25_000);
        for (const other of others) {
          net.cut(victim, other);
          this.#endAfter(durationMs, durationMs, () => net.join(victim, other));
        }
        return;
      }
      case 'noise': {
        const noise = rng.pick(['loss', 'duplicate', 'reorder']);
        net[noise](rng.int(5, 30) / 100);
        this.#endAfter(1000, 8000, () => net[noise](0));
        return;
      }
    }
  }
}
