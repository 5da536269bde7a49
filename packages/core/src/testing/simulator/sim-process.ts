import { SERVER_ID } from '../../base/member.ts';
import type { MeshEngine } from '../../engines/mesh/mesh-engine.ts';
import type { Observation } from './invariants.ts';
import type { SimPlace } from './sim-environment.ts';
import { type SimNode, type SimNodeOptions, type SimNodeWatcher, watchNode } from './sim-node.ts';
import type { SimPlatform } from './sim-platform.ts';

/** One node instance and its platform. */
export class SimProcess {
  readonly id: string;
  /** The node's own options, which are reused on restart. */
  readonly options: SimNodeOptions;
  readonly platform: SimPlatform;
  readonly place: SimPlace;
  readonly node: SimNode;
  readonly #observe: (observation: Observation) => void;
  #stalledAt = 0;
  #isFrozen = false;

  constructor(parts: {
    readonly id: string;
    readonly options: SimNodeOptions;
    /** Options shared by all nodes. `options` overrides them. */
    readonly common: SimNodeOptions;
    readonly place: SimPlace;
    readonly watcher: SimNodeWatcher;
  }) {
    const { id, common, place, watcher } = parts;
    const options = { ...common, ...parts.options };
    if (options.clock !== undefined) place.platform.setClock(options.clock);

    this.id = id;
    this.options = parts.options;
    this.platform = place.platform;
    this.place = place;
    this.#observe = watcher.observed;

    this.node = watchNode(place.start(options), place.platform, watcher);
    if (options.candidate === false) {
      this.#observe({ type: 'candidacy', node: this.node, isCandidate: false });
    }
  }

  /** Whether the node has not crashed, left or failed. A paused node is still up. */
  get isUp(): boolean {
    return this.platform.condition !== 'stopped' && !this.node.hasEnded;
  }

  /** Stops the node permanently, without notifying its peers. */
  crash(): void {
    this.platform.stop();
    this.place.crashed();
    this.#observe({ type: 'ended', node: this.node, how: 'crashed' });
  }

  pause(): void {
    if (this.platform.condition !== 'running') return;
    this.platform.pause();
    this.#stalledAt = this.platform.now();
  }

  freeze(): void {
    if (this.platform.condition !== 'running') return;
    this.platform.lifecycle('freeze');
    this.#observe({ type: 'frozen', node: this.node, isSelf: this.node.leadership.isSelf });
    this.pause();
    this.#isFrozen = true;
  }

  /** Sets the page's visibility. */
  show(isVisible: boolean): void {
    this.platform.arrive(() => this.platform.lifecycle(isVisible ? 'visible' : 'hidden'));
  }

  /** Ends a pause or a freeze. */
  resume(): void {
    if (this.platform.condition !== 'paused') return;

    const { node, platform } = this;
    // Read before any of the node's tasks run: the getter itself must detect the elapsed time.
    const { isSelf } = node.leadership;
    // A resting server has no timer to notice a pause with, and runs no job (M26a).
    const isRestingServer =
      this.id === SERVER_ID && !(node.engine as MeshEngine).driver.machine.hasDeadline;
    if (!isRestingServer) {
      this.#observe({ type: 'stalled', node, isSelf, stalledMs: platform.now() - this.#stalledAt });
    }

    const wasFrozen = this.#isFrozen;
    if (wasFrozen) this.#observe({ type: 'frozen', node, isSelf });
    this.#isFrozen = false;
    platform.resume(() => {
      if (wasFrozen) platform.lifecycle('resume');
      this.place.resumed();
    });
  }
}
