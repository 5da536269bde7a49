import type { Observation } from './checkers.ts';
import type { SimPlace } from './sim-environment.ts';
import type { SimHost } from './sim-host.ts';
import { type SimNode, type SimNodeOptions, type SimNodeWatcher, watchNode } from './sim-node.ts';

/** One start of a node: the node, and what it runs on. */
export class SimProcess {
  readonly id: string;
  /** Its own options, with which it is started again. */
  readonly options: SimNodeOptions;
  readonly host: SimHost;
  readonly place: SimPlace;
  readonly node: SimNode;
  readonly #observe: (observation: Observation) => void;
  #stalledAt = 0;
  #isFrozen = false;

  constructor(parts: {
    readonly id: string;
    readonly options: SimNodeOptions;
    /** Options of all nodes; its own take precedence. */
    readonly common: SimNodeOptions;
    readonly place: SimPlace;
    readonly watcher: SimNodeWatcher;
  }) {
    const { id, common, place, watcher } = parts;
    const options = { ...common, ...parts.options };
    if (options.clock !== undefined) place.host.setClock(options.clock);
    this.id = id;
    this.options = parts.options;
    this.host = place.host;
    this.place = place;
    this.#observe = watcher.observed;
    this.node = watchNode(place.start(options), place.host, watcher);
    if (options.candidate === false) {
      this.#observe({ type: 'candidacy', node: this.node, isCandidate: false });
    }
  }

  /** Whether it has neither crashed nor left nor failed; also while it is paused. */
  get isUp(): boolean {
    return this.host.condition !== 'stopped' && !this.node.isOver;
  }

  /** Final, and without a word. */
  crash(): void {
    this.host.stop();
    this.place.crashed();
    this.#observe({ type: 'ended', node: this.node, how: 'crashed' });
  }

  pause(): void {
    if (this.host.condition !== 'running') return;
    this.host.pause();
    this.#stalledAt = this.host.now();
  }

  freeze(): void {
    if (this.host.condition !== 'running') return;
    this.host.lifecycle('freeze');
    this.#observe({ type: 'frozen', node: this.node, isSelf: this.node.leadership.isSelf });
    this.pause();
    this.#isFrozen = true;
  }

  /** Its page is covered, or shown again. */
  show(isVisible: boolean): void {
    this.host.arrive(() => this.host.lifecycle(isVisible ? 'visible' : 'hidden'));
  }

  /** Ends a pause or a freeze, as it began. */
  resume(): void {
    if (this.host.condition !== 'paused') return;
    const { node, host } = this;
    // Read before anything of the node has run: it must know by itself that time has passed.
    const { isSelf } = node.leadership;
    this.#observe({ type: 'stalled', node, isSelf, stalledMs: host.now() - this.#stalledAt });
    const wasFrozen = this.#isFrozen;
    if (wasFrozen) this.#observe({ type: 'frozen', node, isSelf });
    this.#isFrozen = false;
    host.resume(() => {
      if (wasFrozen) host.lifecycle('resume');
      this.place.resumed();
    });
  }
}
