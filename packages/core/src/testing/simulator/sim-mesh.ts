import { createNode } from '../../engines/mesh/join.ts';
import { resolveOptions } from '../../engines/mesh/options.ts';
import { HelloTracker } from './hello-tracker.ts';
import type { Scheduler } from './scheduler.ts';
import type { SimEnvironment, SimEnvironmentWatcher, SimPlace } from './sim-environment.ts';
import { SimNet } from './sim-net.ts';
import { SimNetwork } from './sim-network.ts';
import { electionMode } from './sim-node.ts';
import { SimPlatform, type SimPlatformParts } from './sim-platform.ts';
import { between, type Random, seededRandom } from './sim-random.ts';
import { DISK_MS, SimStore } from './sim-store.ts';
import { describeBytes } from './trace.ts';

/** Networked computers, each with a durable store. */
export class SimMesh implements SimEnvironment {
  readonly net: SimNet;
  readonly network: SimNetwork;
  readonly #cluster: string;
  readonly #scheduler: Scheduler;
  readonly #diskRandom: Random;
  readonly #watcher: SimEnvironmentWatcher;
  /** Each belongs to a node or to a device. */
  readonly #stores = new Map<string, SimStore>();
  /** The key in `#stores` for each node. */
  readonly #owners = new Map<string, string>();

  constructor(parts: {
    readonly seed: number;
    readonly cluster: string;
    readonly latencyMs: readonly [number, number];
    readonly bandwidthKbps: number | undefined;
    readonly scheduler: Scheduler;
    readonly watcher: SimEnvironmentWatcher;
    /** Ids of all nodes that were ever started. */
    ids(): readonly string[];
  }) {
    const { seed, cluster, latencyMs, bandwidthKbps, scheduler, watcher, ids } = parts;
    this.#cluster = cluster;
    this.#scheduler = scheduler;
    this.#watcher = watcher;
    this.#diskRandom = seededRandom(seed, DISK_STREAM);

    const hellos = new HelloTracker();
    this.network = new SimNetwork({
      scheduler,
      random: seededRandom(seed, 1),
      latencyMs,
      bandwidthKbps,
      watcher: {
        delivered: (to, from, lane, bytes, peer) => {
          const what = () => `${lane} ${describeBytes(bytes)}`;
          watcher.received(to, from, to.platform.now(), what, hellos.isEarly(peer, bytes));
        },
        closed: (transport) => watcher.closed(transport),
      },
    });
    this.net = new SimNet(this.network, ids, (what) => watcher.trace('sim', what));
  }

  place(id: string, parts: SimPlatformParts): SimPlace {
    const platform = new SimPlatform(parts);
    const transport = this.network.transport(id, platform);

    return {
      platform,
      start: ({ election: elect, voter = true, clock: _clock, device = id, ...rest }) => {
        const { store: given, ...options } = rest;
        platform.device = device;
        const election = elect?.();

        const isSimulated = given === true || (voter && electionMode(election) === 'quorum');
        const owner = isSimulated ? id : device;
        this.#owners.set(id, owner);
        const view = () => this.#storeOf(owner).for((callback) => platform.arrive(callback));
        platform.deviceJournal = (key) => view().journal(key);
        const store = isSimulated ? view() : given;

        const made = { ...options, ...(store && { store }), ...(election && { election }) };
        const resolved = resolveOptions({ ...made, cluster: this.#cluster, id, transport });
        return createNode(resolved, platform);
      },
      crashed: () => transport.crash(),
      resumed: () => transport.resumed(),
      hintOthers: (kind) => transport.hintOthers(kind),
    };
  }

  /** Retries the links that could not be established during a pause. */
  resumed(): void {
    this.network.redial();
  }

  /** Returns a node's own store, or else that of its device. It survives crashes. */
  store(id: string): SimStore {
    return this.#storeOf(this.#owners.get(id) ?? id);
  }

  /** Erases a node's store. */
  forget(id: string): void {
    const owner = this.#owners.get(id) ?? id;
    this.#stores.get(owner)?.discard();
    this.#stores.delete(owner);
  }

  #storeOf(owner: string): SimStore {
    const known = this.#stores.get(owner);
    if (known !== undefined) return known;

    const store = new SimStore({
      act: (what) => this.#watcher.trace('sim', `store ${owner} ${what}`),
      later: (callback, extraMs) => {
        const delayMs = between(this.#diskRandom, DISK_MS) + extraMs;
        this.#scheduler.schedule(this.#scheduler.now + delayMs, callback);
      },
    });
    this.#stores.set(owner, store);
    return store;
  }
}

/** A separate random stream, so that disk activity does not affect the network. */
const DISK_STREAM = 2 ** 31;
