import type { ActionContext, ActionOptions } from '../../../src/features/replicated/index.ts';
import type { SimNode } from '../../../src/testing/index.ts';
import { hasTimer, Observer, type Receipt, timerOf } from './history.ts';
import { interpose } from './interpose.ts';
import type { World } from './world.ts';

export const LATEST_VERSION = 3;

/** Makes random calls on one node instance, and reports what it sees to the checker. */
export class Application {
  readonly node: SimNode;
  readonly observer: Observer;
  state: ReturnType<typeof openLog> | null = null;
  version = 0;
  /** The longest pause between bursts of calls. */
  gapMs: number;
  readonly #world: World;

  constructor(world: World, node: SimNode) {
    const { history, applications, phase } = world;
    this.#world = world;
    this.node = interpose(world, node);
    this.observer = new Observer(
      history,
      `${node.id}#${applications.length}`,
      !world.has('forking'),
    );
    this.gapMs = world.has('lying') ? 1500 : 5000;
    if (world.has('versions') && phase !== 'starting')
      this.version = world.between(0, LATEST_VERSION);
    node.addEventListener('violation', ({ rule, detail }) =>
      history.check(rule !== 'R18', 'invalid-message', detail),
    );
    const isFounder = phase === 'starting' && (world.profile.mode === 'quorum' || node.id === 'n2');
    if (!world.has('lazy') || isFounder || world.chance(0.3)) this.open();
    else if (world.chance(0.7))
      world.later(node, world.between(0, 20_000), () => world.phase === 'quiet' || this.open());
    if (!world.has('idle')) world.later(node, world.between(0, 500), () => this.#work());
  }

  /** Opens the state or, like a hot reload, replaces its code. */
  open(version = this.version): void {
    const { observer } = this;
    const state = openLog(this.#world, this.node, version);
    // A reload takes effect in the next task.
    this.node.engine.host.nextTask(() => {
      this.version = version;
    });
    if (this.state) return;
    this.state = state;
    state.addEventListener('rollback', ({ calls }) => observer.onRollback(state.value.log, calls));
    state.subscribe(() => {
      this.#world.history.check(state.value.version >= this.version, 'not-migrated', observer.name);
      observer.onChange(state.value.log);
    });
  }

  /** Resolves to whether the call succeeded. */
  async call(action: 'add' | 'read' | 'fail'): Promise<boolean> {
    const { state, observer } = this;
    if (!state) return false;
    const id = observer.onCall();
    if (action === 'fail') this.#world.history.withoutEffect.add(id);
    try {
      observer.onResult(id, await state.actions[action](id, this.#callOptions()));
      return true;
    } catch (error) {
      this.#onError(id, error as Error);
      return false;
    } finally {
      observer.pending.delete(id);
    }
  }

  #work(): void {
    const world = this.#world;
    if (world.phase === 'quiet' || this.node.hasEnded) return;
    for (let burst = world.pick([1, 1, 3]); burst > 0; burst--)
      void this.call(world.pick(['add', 'add', 'add', 'add', 'read', 'fail']));
    world.later(this.node, world.between(10, this.gapMs), () => this.#work());
  }

  #callOptions(): ActionOptions {
    const world = this.#world;
    if (!world.has('impatient') || world.phase !== 'faulty' || world.chance(0.5)) return {};
    const timeoutMs = world.between(1, world.pick([10, 100, 3000]));
    if (world.chance(0.5)) return { timeoutMs };
    const controller = new AbortController();
    world.later(this.node, timeoutMs, () => controller.abort(ABORTED));
    return { signal: controller.signal };
  }

  #onError(id: string, { code = '', message }: Error & { code?: string }): void {
    const world = this.#world;
    const { history } = world;
    if (message === `refused ${id}`) return;
    world.trace?.push(`${world.sim.now} ${id} rejected: ${message}`);
    history.counts.abandoned += 1;
    const isOutdated = code === 'outdated-version' && world.has('versions');
    const isEvicted = code === 'leader-lost' && world.hasTinyCallerTable;
    const isExpected = isEvicted || ['timeout', 'left', ABORTED.code].includes(code);
    history.check(isExpected || isOutdated, 'unexpected-error', `${id} ${message}`);
    if (isOutdated || message.includes('did not run')) history.withoutEffect.add(id);
  }
}

interface State {
  version: number;
  log: string[];
}

function openLog(world: World, node: SimNode, version: number) {
  const { sim, history, build } = world;
  const append = (draft: State, id: string): Receipt => {
    history.check(draft.version === version, 'wrong-version', id);
    const entry = `${id}:${world.executionCount++}`;
    return { index: draft.log.push(entry) - 1, entry };
  };
  const initialValue: State = { version, log: [] };
  return build.replicated(node, 'log', initialValue, {
    version,
    migrate(previous: State, previousVersion) {
      const isUpgrade = previous.version === previousVersion && previousVersion < version;
      history.check(isUpgrade, 'wrong-version', `migration to ${version}`);
      return { ...previous, version };
    },
    actions: {
      add(draft, id: string, call: ActionContext) {
        if (hasTimer(id)) call.after(TIMER_MS, 'ring', { id, dueAt: sim.now + TIMER_MS });
        return append(draft, id);
      },
      ring(draft, { id, dueAt }: { id: string; dueAt: number }) {
        // The state's clock counts whole milliseconds.
        history.check(sim.now >= dueAt - 1, 'timer-early', `${id} by ${dueAt - sim.now} ms`);
        append(draft, timerOf(id));
      },
      read: ({ log }, _id: string): Receipt => ({ index: log.length }),
      fail(draft, id: string): Receipt {
        append(draft, id);
        throw new Error(`refused ${id}`);
      },
    },
  });
}

const TIMER_MS = 4000;
const ABORTED = { code: 'aborted', message: 'aborted' };
