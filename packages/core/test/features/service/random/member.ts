import { type SharedState, state } from '../../../../src/features/service/state.ts';
import type { Term } from '../../../../src/index.ts';
import type { SimNode, Simulation } from '../../../../src/testing/index.ts';
import { type History, INITIAL, type Write } from './history.ts';
import { injects, type Plan, Rng } from './plan.ts';

export interface World {
  readonly plan: Plan;
  readonly sim: Simulation;
  readonly history: History;
}

/** The application on one node, from its start until it crashes or leaves. */
export class Member {
  readonly world: World;
  readonly node: SimNode;
  /** Distinguishes restarts of the same node. */
  readonly name: string;
  readonly rng: Rng;
  /** Operations that this member has started and that have not settled. */
  readonly pending = new Set<string>();
  /** What this member holds open on behalf of callers. */
  readonly resources = new Set<{ readonly name: string }>();
  readonly expectedFaults = new Set<string>();
  state: SharedState<Write> | null = null;

  constructor(world: World, id: string, index: number) {
    this.world = world;
    this.node = world.sim.node(id);
    this.name = index < world.plan.ids.length ? id : `${id}.${index}`;
    this.rng = new Rng(world.plan.seed, 1 + index);
    this.register(() => this.#defineState());
  }

  get isAlive(): boolean {
    const { sim } = this.world;
    return sim.node(this.node.id) === this.node && sim.running.includes(this.node.id);
  }

  get isActive(): boolean {
    return this.world.history.isActive && this.isAlive;
  }

  log(what: string): void {
    this.world.history.log(this.name, what);
  }

  /** Sleeps on the node's own clock, so the timer does not fire while the node is paused. */
  sleep(minMs: number, maxMs = minMs): Promise<void> {
    return this.world.sim.sleep(this.rng.int(minMs, maxMs), { node: this.node.id });
  }

  /** Runs `define` now or, like a lazily loaded route, some seconds later. */
  register(define: () => void): void {
    if (!injects(this.world.plan, 'registration') || this.rng.chance(0.5)) {
      define();
      return;
    }
    void this.sleep(100, 15_000).then(() => this.isAlive && define());
  }

  /** Increments the state. Returns `null` if nothing was written. */
  write(term: Term): Write | null {
    const { history } = this.world;
    if (!this.state || !history.isWriting) return null;
    const write = {
      epoch: term.epoch,
      holder: this.name,
      serial: history.writes.length + 1,
      count: this.state.value.count + 1,
    };
    try {
      this.state.set(term, write);
    } catch (error) {
      if (!term.signal.aborted) history.fail('set', `${this.name} got "${error}" in a live term`);
      return null;
    }
    history.writes.push(write);
    this.log(`set write ${write.serial} (epoch ${write.epoch}, count ${write.count})`);
    return write;
  }

  #defineState(): void {
    this.log('define state');
    const shared = state(this.node, 'latest', INITIAL);
    this.state = shared;
    shared.addEventListener('change', () => this.log(`see write ${shared.value.serial}`));
    const label = `${this.name} state.ready()`;
    this.pending.add(label);
    shared.ready().then(
      () => this.pending.delete(label),
      (error) => this.isAlive && this.world.history.fail('ready', `${label} rejected: ${error}`),
    );
    this.node.leadership
      .lead(async (term) => {
        while (!term.signal.aborted && this.world.history.isWriting) {
          this.write(term);
          await this.sleep(100, 450);
        }
      })
      .catch((error) => {
        if (this.isAlive) this.world.history.fail('set', `lead() on ${this.name} ended: ${error}`);
      });
  }
}
