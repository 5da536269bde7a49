import { SERVER_ID } from '@doyen/core/internal';
import type { SimNode } from '@doyen/core/testing';
import type { ActionContext, ActionOptions } from '../../../src/replicated/index.ts';
import { noise } from '../noise.ts';
import { hasTimer, idOfInput, Observer, type Receipt, timerOf } from './history.ts';
import { interpose } from './interpose.ts';
import type { World } from './world.ts';

export const LATEST_VERSION = 3;

/** A pending call is saved after 300 ms (R38), and must be in the copy after this long. */
const WATCH_MS = 1000;
/** With more pending calls, a preview can lag behind the value (R22b). */
const LONG_QUEUE = 256;

/** Makes random calls on one node instance, and reports what it sees to the checker. */
export class Application {
  readonly node: SimNode;
  observer: Observer;
  state: ReturnType<typeof openLog> | null = null;
  version = 0;
  /** The longest pause between bursts of calls. */
  gapMs: number;
  /** Whether it has stopped making calls by itself. */
  isIdle = false;
  /** How many of its calls have succeeded. */
  successCount = 0;
  readonly #world: World;
  #isForgetting = false;
  #hasPasted = false;

  constructor(world: World, node: SimNode) {
    const { history, phase } = world;
    this.#world = world;
    this.node = interpose(world, node);
    this.observer = this.#createObserver();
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

  get isServer(): boolean {
    return this.node.id === SERVER_ID;
  }

  /** Opens the state or, like a hot reload, replaces its code. */
  open(version = this.version): void {
    if (this.#isForgetting) return;
    const { observer } = this;
    const state = openLog(this.#world, this.node, version);
    // A reload takes effect in the next task.
    this.node.engine.platform.nextTask(() => {
      this.version = version;
    });
    if (this.state) return;
    this.state = state;
    if (this.#world.has('server') && !this.isServer)
      state.openAsRoom({ isPublic: true, hasServer: true });
    state.addEventListener('rollback', (event) => {
      const calls = event.calls.map(({ input, fate }) => `${idOfInput(String(input))} ${fate}`);
      const { sim, trace } = this.#world;
      trace?.push(`${sim.now} ${observer.name} rollback [${calls}] ${event.isTruncated}`);
      const hasPartialLog = this.#world.build.partialLogs.has(this.node.instance);
      observer.onRollback(state.isReady ? state.value.log : null, event, hasPartialLog);
    });
    const { unpreviewed } = this.#world.history;
    state.subscribe(({ version: current, log }) => {
      if (!state.isReady || state !== this.state) return;
      this.#world.history.check(current >= this.version, 'not-migrated', observer.name);
      if (state.isOutdated) for (const id of observer.pending.keys()) unpreviewed.add(id);
      if (log !== observer.log && observer.onChange(log)) this.#checkPreview();
    });
  }

  /** Deletes the device's copies, as a logout does, and opens the state again a little later. */
  async forget(): Promise<void> {
    const world = this.#world;
    const { state, observer } = this;
    if (!state || this.isServer) return;
    this.state = null;
    this.#isForgetting = true;
    const release = () => {
      for (const page of world.history.pagesOf(observer.device)) page.release();
    };
    release();
    await state.forget();
    release();
    this.#isForgetting = false;
    this.observer = this.#createObserver();
    world.later(this.node, world.between(0, world.pick([10, 1000])), () => this.open());
  }

  /** Resolves to whether the call succeeded. */
  async call(action: 'add' | 'buy' | 'rename' | 'read' | 'fail'): Promise<boolean> {
    const { state, observer } = this;
    const world = this.#world;
    if (!state || this.isServer) return false;
    const id = observer.onCall();
    if (action === 'fail') world.history.withoutEffect.add(id);
    if (action === 'buy') world.history.seats.set(id, Math.floor(world.sim.now / SEAT_MS));
    if (action === 'rename') world.history.renames.set(id, new Set());
    // Before it is ready, a page may have no copy to save the call in.
    if (action !== 'read' && world.has('forking') && state.isReady) this.#watchWaiting(id, state);
    if (action === 'read') world.history.reads.add(id);
    if (state.isOutdated) world.history.unpreviewed.add(id);
    const eventCount = this.node.events.length;
    try {
      const isLarge = action === 'add' && world.has('slow') && world.chance(0.08);
      const input = isLarge
        ? `${id} ${noise(world.between(20_000, 80_000), world.between(0, 999))}`
        : id;
      const result = state.actions[action](input, this.#callOptions());
      if (action === 'add' && world.chance(0.1)) this.#checkPreview(id);
      const receipt = await result;
      observer.shown.delete(id);
      observer.onResult(id, receipt);
      if (world.has('server') && state.status === 'connected') observer.onConfirmed(receipt);
      this.successCount += 1;
      return true;
    } catch (error) {
      const { code, message } = error as Error & { code?: string };
      if (code !== 'left') observer.shown.delete(id);
      // A sibling tab has replayed the call.
      const isConflict = code === 'conflict' && world.history.canConflict(id);
      if (isConflict) world.history.refused.add(id);
      if (isConflict || message === `taken ${id}`) observer.onRefusal(id);
      else if (!this.#isGivenUp(error as Error, eventCount)) this.#onError(id, error as Error);
      return false;
    } finally {
      observer.pending.delete(id);
    }
  }

  /** Counts only the time in which the page runs, and its disk is not stalled. */
  #watchWaiting(id: string, state: object, remainingMs = WATCH_MS): void {
    const world = this.#world;
    if (state !== this.state || !this.observer.pending.has(id)) return;
    if (remainingMs <= 0) return void this.observer.shown.add(id);
    const passedMs = world.slowPages.has(this.node.instance) ? 0 : 100;
    world.later(this.node, 100, () => this.#watchWaiting(id, state, remainingMs - passedMs));
  }

  #createObserver(): Observer {
    const world = this.#world;
    const { id, engine } = this.node;
    const name = `${id}#${world.history.observers.length}`;
    const isStrict = this.isServer || !world.has('forking');
    return new Observer(world.history, name, engine.topology.device ?? id, isStrict);
  }

  #checkPreview(expected?: string): void {
    const { state, observer } = this;
    // Old code does not preview a newer state (R14), and a new version waits for its migration.
    if (!state?.isReady || this.node.hasEnded || this.#world.has('versions')) return;
    const { preview } = state;
    this.#world.history.check(preview === state.preview, 'unstable-preview', observer.name);
    observer.onPreview(preview.log, expected, { mayLag: state.pending > LONG_QUEUE });
  }

  #work(): void {
    const world = this.#world;
    if (world.phase === 'quiet' || this.node.hasEnded) return;
    const write = world.has('renaming') ? 'rename' : 'add';
    for (let burst = this.isIdle || world.isLull ? 0 : world.pick([1, 1, 3]); burst > 0; burst--)
      void this.call(world.pick(['add', 'add', write, 'buy', 'buy', 'read', 'fail']));
    if (world.has('bursts') && world.phase === 'faulty' && !this.#hasPasted && world.chance(0.3))
      this.#paste();
    world.later(this.node, world.between(10, this.gapMs), () => this.#work());
  }

  /** The whole log of a schedule must fit into one merge, so only the first pages paste. */
  #paste(): void {
    const world = this.#world;
    if (this.isServer || !this.state?.isReady || world.burstCount >= 2) return;
    this.#hasPasted = true;
    world.burstCount += 1;
    for (let count = world.between(LONG_QUEUE + 1, 3 * LONG_QUEUE); count > 0; count--)
      void this.call(world.chance(0.02) ? world.pick(['buy', 'fail']) : 'add');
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

  /** R7a: a call may give up, but only once it has seen two hosts go. */
  #isGivenUp({ message }: Error, eventCount: number): boolean {
    const { events, members } = this.node;
    const recent = events.slice(eventCount);
    const leaders = recent.flatMap(({ type, previous }) => (type === 'change' && previous) || []);
    // Among devices, a substitute replaces a suspect without any change of leader (R17a).
    const suspects = [
      ...recent.flatMap(({ type, member }) => (SUSPICION_ENDS.includes(type) && member) || []),
      ...members.filter(({ status }) => status === 'suspect').map(({ id }) => id),
    ].filter((id) => this.node.engine.topology.kind === 'devices' && !leaders.includes(id));
    const losses = [...leaders, ...new Set(suspects)];
    // The changes that a lying election invents are not among the node's events.
    return (
      message.includes('was not sent again') && (losses.length >= 2 || this.#world.has('lying'))
    );
  }

  #onError(id: string, { code = '', message }: Error & { code?: string }): void {
    const world = this.#world;
    const { history } = world;
    if (message === `refused ${id}`) return;
    world.trace?.push(`${world.sim.now} ${id} rejected: ${message}`);
    history.counts.abandoned += 1;
    const isOutdated = code === 'outdated-version' && world.has('versions');
    // A call that another member has replayed while its caller was away leaves no outcome.
    const isEvicted = code === 'interrupted' && (world.hasFewRecords || !this.observer.isStrict);
    const isExpected = isEvicted || ['timeout', 'left', ABORTED.code].includes(code);
    history.check(isExpected || isOutdated, 'unexpected-error', `${id} ${message}`);
    const isSaved = message.includes('had been saved');
    if ((isOutdated && !isSaved) || message.includes('did not run')) history.withoutEffect.add(id);
  }
}

const SUSPICION_ENDS = ['memberalive', 'memberleave'];

interface State {
  version: number;
  log: string[];
  sold: number[];
  title: string;
  /** The latest large input. */
  document?: string;
}

function openLog(world: World, node: SimNode, version: number) {
  const { sim, history, build } = world;
  const append = (draft: State, id: string): Receipt => {
    history.check(draft.version === version, 'wrong-version', id);
    const entry = `${id}:${world.executionCount++}`;
    return { index: draft.log.push(entry) - 1, entry };
  };
  const add = (draft: State, input: string, call: ActionContext): Receipt => {
    const id = idOfInput(input);
    if (id !== input) draft.document = input;
    if (hasTimer(id)) call.after(TIMER_MS, 'ring', { id, dueAt: sim.now + TIMER_MS });
    return append(draft, id);
  };
  const initialValue: State = { version, log: [], sold: [], title: '' };
  return build.replicated(node, 'log', initialValue, {
    version,
    ...(world.has('named') && { user: node.engine.topology.device as string }),
    // Large calls replace the document, so two forks that have each made one would conflict (R34).
    overwrite: world.has('slow') ? ['add'] : [],
    migrate(previous: State, previousVersion) {
      const isUpgrade = previous.version === previousVersion && previousVersion < version;
      history.check(isUpgrade, 'wrong-version', `migration to ${version}`);
      return { ...previous, version };
    },
    actions: {
      add,
      rename(draft, id: string, call: ActionContext) {
        const { title } = draft;
        const seen = history.renames.get(id) as Set<string>;
        draft.title = id;
        const receipt = add(draft, id, call);
        if (!call.isReplay) seen.add(title);
        else if (!seen.has(title)) history.blindOverwrites.add(receipt.entry as string);
        return receipt;
      },
      buy(draft, id: string, call: ActionContext) {
        const seat = history.seats.get(id) as number;
        const isTaken = draft.sold.includes(seat);
        history.onRun(id, { isPreview: call.isPreview, hasThrown: isTaken });
        if (isTaken) {
          if (!call.isPreview) history.refused.add(id);
          throw new Error(`taken ${id}`);
        }
        draft.sold.push(seat);
        return add(draft, id, call);
      },
      ring(draft, { id, dueAt }: { id: string; dueAt: number }) {
        // The state's clock counts whole milliseconds.
        history.check(sim.now >= dueAt - 1, 'timer-early', `${id} by ${dueAt - sim.now} ms`);
        append(draft, timerOf(id));
      },
      read: ({ log }, _id: string): Receipt => ({ index: log.length }),
      fail(draft, id: string, call: ActionContext): Receipt {
        // A call that was saved while it waited has first run in a preview, whose outcome its
        // caller never got.
        const run = `${id} ${call.firstRunAt}`;
        if (call.isPreview && !call.isReplay) history.previews.add(run);
        const wasWaiting = history.previews.has(run) || history.unpreviewed.has(id);
        history.check(!call.isReplay || wasWaiting, 'failure-replayed', id);
        history.onRun(id, { isPreview: call.isPreview, hasThrown: true });
        append(draft, id);
        throw new Error(`refused ${id}`);
      },
    },
  });
}

const TIMER_MS = 4000;
/** Everybody asks for the same seat for this long, so the sides of a partition conflict. */
const SEAT_MS = 2500;
const ABORTED = { code: 'aborted', message: 'aborted' };
