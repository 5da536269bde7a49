import type { MeshNode } from '../../engines/mesh/mesh-node.ts';
import { createTabsNode } from '../../engines/tabs/join.ts';
import type { Identity } from './invariants.ts';
import type { Scheduler } from './scheduler.ts';
import { SimBrowser, type SimPage } from './sim-browser.ts';
import type { SimEnvironment, SimEnvironmentWatcher, SimPlace } from './sim-environment.ts';
import type { SimNodeOptions } from './sim-node.ts';
import type { SimPlatformParts } from './sim-platform.ts';
import { seededRandom } from './sim-random.ts';

/** The tabs of one browser, with no network. */
export class SimTabs implements SimEnvironment {
  readonly browser: SimBrowser;
  readonly #cluster: string;
  readonly #watcher: SimEnvironmentWatcher;
  readonly #nodes = new WeakMap<SimPage, Identity>();

  constructor(parts: {
    readonly seed: number;
    readonly cluster: string;
    readonly latencyMs: readonly [number, number];
    readonly isWebKit: boolean;
    readonly scheduler: Scheduler;
    readonly watcher: SimEnvironmentWatcher;
  }) {
    const { seed, cluster, watcher, ...browser } = parts;
    this.#cluster = cluster;
    this.#watcher = watcher;

    this.browser = new SimBrowser({
      ...browser,
      random: seededRandom(seed, 1),
      watcher: {
        trace: (id, what) => watcher.trace(id, what),
        delivered: (to, from, data) => {
          const [receiver, sender] = [this.#nodes.get(to), this.#nodes.get(from)];
          if (!receiver || !sender) return;
          watcher.received(receiver, sender, to.now(), () => JSON.stringify(data));
        },
      },
    });
  }

  place(id: string, platform: SimPlatformParts): SimPlace {
    const page = this.browser.page(id, platform);

    return {
      platform: page,
      start: (options) => {
        const node = this.#start(id, page, options);
        this.#nodes.set(page, node);
        node.leadership.addEventListener('change', ({ leader, epoch }) => {
          const isOwn = leader?.instance === node.instance;
          if (isOwn && page.counted !== epoch) this.#watcher.unstored(epoch);
        });
        return node;
      },
      // A page's locks are released automatically, and tabs need no other failure signal.
      crashed: () => undefined,
      resumed: () => undefined,
      hintOthers: () => undefined,
    };
  }

  resumed(): void {
    return;
  }

  #start(id: string, page: SimPage, options: SimNodeOptions): MeshNode {
    const { election: _election, voter: _voter, clock: _clock, device: _device, ...own } = options;
    const node = createTabsNode({ ...own, cluster: this.#cluster, id }, page);
    return Object.defineProperty(node, 'voters', {
      get: () => {
        throw new RangeError(
          'node.voters requires engine: "mesh", but this simulation uses "tabs".',
        );
      },
    }) as MeshNode;
  }
}
