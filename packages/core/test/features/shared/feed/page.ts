import type { Definition } from '../../../../src/features/shared/definition.ts';
import { createFeed } from '../../../../src/features/shared/feed/tab-feed.ts';
import type { FeedContext, SharedFeed } from '../../../../src/features/shared/index.ts';
import { Resource } from '../../../../src/features/shared/resource.ts';
import type { SimPlatform } from '../../../../src/testing/simulator/sim-platform.ts';
import { DEFINITION } from '../simulated-feed.ts';
import { Control } from './control.ts';
import { Listener } from './listener.ts';
import { type Message, WATCHDOG_MS } from './server.ts';
import type { World } from './world.ts';

export interface PageOptions {
  readonly shows?: 'events' | 'status' | 'both';
  /** The last event of a saved copy, from which its first listener starts. */
  readonly saved?: number | undefined;
  readonly isReload?: boolean;
}

/** One page load in a tab. It reads the server twice: through Doyen, and through its control. */
export class Page {
  readonly id: string;
  readonly shows: PageOptions['shows'];
  readonly feed: SharedFeed<void, Message>;
  listeners: Listener[] = [];
  control: Control | undefined;
  readonly #world: World;
  readonly #resource: Resource;
  #hasJoined = false;
  #isUnloaded = false;

  constructor(
    world: World,
    id: string,
    { shows = 'events', saved, isReload = false }: PageOptions,
  ) {
    this.#world = world;
    this.id = id;
    this.shows = shows;
    this.#resource = this.#createResource(isReload);
    this.feed = this.#resource.handle as unknown as SharedFeed<void, Message>;

    if (shows !== 'events') this.feed.subscribe(() => undefined);
    if (shows !== 'status') this.listen(saved);
  }

  get platform(): SimPlatform {
    return this.#world.sim.node(this.id).engine.platform as SimPlatform;
  }

  listen(saved?: number): Listener {
    const { server, hasWatchdog } = this.#world;
    if (this.listeners.every(({ hasEnded }) => hasEnded)) {
      this.stopListening();
      this.control = new Control(server, this.platform, hasWatchdog, saved);
    }

    const listener = new Listener(this.#world, this, saved);
    this.listeners.push(listener);
    return listener;
  }

  stopListening(): void {
    for (const listener of this.listeners.splice(0)) listener.stop();
    this.control?.close();
    this.control = undefined;
  }

  unload(): void {
    this.#isUnloaded = true;
    this.stopListening();
  }

  #createResource(isReload: boolean): Resource {
    const { sim, cursors } = this.#world;
    const loadedAt = sim.now;
    const hasJustReloaded = () => isReload && sim.now - loadedAt < 30_000;
    const clock = {
      alarm: (callback: () => void, ms: number) => this.platform.alarm(callback, ms),
      now: () => sim.now - loadedAt,
      wallNow: () => this.platform.wallNow(),
      random: () => this.platform.random(),
    };

    const isOrdered = ['numeric', 'batched, ordered', 'foreign'].includes(cursors);
    const definition: Definition = {
      ...DEFINITION,
      factory: (context: unknown) => this.#connect(context as FeedContext<Message>),
      feed: {
        compare: isOrdered ? (a, b) => Number(a) - Number(b) : undefined,
        create: (resource) => createFeed(resource, clock, hasJustReloaded),
      },
    };
    const resource = new Resource(definition, '').copy({ join: async () => this.#join() });

    // The idle timeout uses the global `setTimeout()`, which cannot know that this tab is paused.
    const close = resource.close.bind(resource);
    resource.close = () => this.#isUnloaded || this.platform.arrive(close);
    return resource;
  }

  /** A page whose feed has closed for being idle needs a new node, which has a new platform. */
  #join() {
    const { sim, server, hasWatchdog } = this.#world;
    if (this.#hasJoined) {
      sim.restart(this.id);
      this.control?.close();
      this.control &&= new Control(server, this.platform, hasWatchdog, this.control.latest);
    }
    this.#hasJoined = true;
    return sim.node(this.id);
  }

  /** Follows the recipe for server-sent events. */
  #connect(context: FeedContext<Message>): Promise<void> {
    const { after, isExtra, signal, emit, end, expired, fail, watchdog } = context;
    const { server, hasWatchdog } = this.#world;

    return new Promise((resolve) => {
      if (this.#isUnloaded) return;
      server.request({
        kind: isExtra ? 'extra' : 'main',
        platform: this.platform,
        after,
        signal,
        onOpen: resolve,
        onPing: hasWatchdog ? watchdog(WATCHDOG_MS) : undefined,
        onMessage: emit,
        onClose(outcome) {
          if (outcome === 'finished') end();
          else if (outcome === 'expired') expired();
          else fail(new Error(outcome), { retry: outcome !== 'unauthorized' });
        },
      });
    });
  }
}
