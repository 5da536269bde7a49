import { onTestFinished, vi } from 'vitest';
import * as Y from 'yjs';
import { type Autosave, autosave, mergeSave } from '../../src/index.ts';
import { ProviderCluster, type ProviderClusterOptions, type Tab } from '../provider-cluster.ts';
import { ChannelOfTab, runAs } from '../virtual-platform.ts';

/** How the endpoint treats a request: it works, fails in some way, or answers with a status. */
export type Condition = 'ok' | 'offline' | 'hang' | 'lose-reply' | number | (() => Response);

/** A document that a node has open, with its autosave. */
export interface Editor extends Tab {
  readonly saving: Autosave;
  readonly text: Y.Text;
  /** Each status that was emitted, or the code of its error. */
  readonly statuses: string[];
  type(added: string): void;
  /** Runs the user's action in this tab. */
  act<Result>(action: () => Result): Result;
}

/** Editors on a simulated cluster, and an endpoint that stores their documents. */
export class Office {
  readonly cluster: ProviderCluster;
  readonly documents = new Map<string, Uint8Array>();
  readonly requests: { id: string; room: string; at: number; bytes: number; init: RequestInit }[] =
    [];
  /** By node. The others have `condition`. */
  readonly conditions = new Map<string, Condition>();
  condition: Condition = 'ok';
  latencyMs = 20;
  maxBytes = Infinity;
  /** For how long each request locks the server, and until when it is locked. */
  readonly lock = { eachMs: 0, until: 0 };
  readonly #editors: Editor[] = [];

  /** Resolves once `n1` leads. */
  static async start(options: Partial<ProviderClusterOptions> = {}): Promise<Office> {
    const office = new Office({ seed: 1, nodes: 3, ...options, isBlank: true });
    onTestFinished(() => office.#close());
    await office.sim.run(5000);
    return office;
  }

  private constructor(options: ProviderClusterOptions) {
    this.cluster = new ProviderCluster(options);
    vi.stubGlobal('MessageChannel', ChannelOfTab);

    // Each page's jitter then follows from the seed.
    let state = options.seed ?? 1;
    vi.spyOn(Math, 'random').mockImplementation(() => {
      state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
      return state / 2 ** 32;
    });
  }

  get sim() {
    return this.cluster.sim;
  }

  open(id: string, room = 'notes', doc?: Y.Doc): Editor {
    return this.attach(this.cluster.open(id, room, doc));
  }

  /** @param usesCookies - Whether the page uses the global `fetch()` instead of passing its own. */
  attach(tab: Tab, { usesCookies = false } = {}): Editor {
    const { id, doc, provider } = tab;
    const fetch = (room: string, init: RequestInit) => this.#answer(id, room, init);
    if (usesCookies) vi.stubGlobal('fetch', fetch);
    const options = { url: provider.room, ...(!usesCookies && { fetch }) };
    const saving = runAs(id, () => autosave(provider, options));
    const statuses: string[] = [];
    saving.on('status', ({ status, error }) => statuses.push(error?.code ?? status));

    const text = doc.getText('text');
    const editor: Editor = {
      ...tab,
      saving,
      text,
      statuses,
      type: (added) => runAs(id, () => text.insert(text.length, added)),
      act: (action) => runAs(id, action),
    };
    this.#editors.push(editor);
    return editor;
  }

  /** Opens one document on each of these nodes, and waits until they know each other. */
  async openAll<const Ids extends readonly string[]>(...ids: Ids) {
    const editors = ids.map((id) => this.open(id));
    await this.sim.run(3000);
    return editors as { -readonly [Index in keyof Ids]: Editor };
  }

  stored(room = 'notes'): string {
    const doc = new Y.Doc();
    const bytes = this.documents.get(room);
    if (bytes) Y.applyUpdate(doc, bytes);
    return doc.getText('text').toString();
  }

  /** Returns how long it takes until the server has this text. */
  untilStored(text: string, room = 'notes'): Promise<number> {
    return this.sim.runUntil(() => this.stored(room) === text);
  }

  /** Returns how long it takes until an editor has this status, or an error with this code. */
  until({ saving }: Editor, state: string): Promise<number> {
    return this.sim.runUntil(() => (saving.error?.code ?? saving.status) === state);
  }

  /** Runs the simulation until `promise` settles. Returns `'resolved'`, or the error's code. */
  async outcomeOf(promise: Promise<unknown>): Promise<string> {
    let outcome: string | undefined;
    promise.then(
      () => (outcome = 'resolved'),
      (error) => (outcome = error.code ?? String(error)),
    );
    await this.sim.runUntil(() => outcome !== undefined);
    return String(outcome);
  }

  async #answer(id: string, room: string, init: RequestInit): Promise<Response> {
    const { sim } = this;
    const body = init.body as Uint8Array;
    const { instance } = sim.node(id);
    this.requests.push({ id, room, at: sim.now, bytes: body.length, init });

    await sim.sleep(this.latencyMs);
    if (this.lock.eachMs > 0) {
      this.lock.until = Math.max(this.lock.until, sim.now) + this.lock.eachMs;
      await sim.sleep(this.lock.until - sim.now);
    }
    const condition = this.conditions.get(id) ?? this.condition;
    const response = this.#handle(condition, room, body);

    // A page that has crashed never sees the response, and one that is paused sees it later.
    const isGone = !sim.running.includes(id) || sim.node(id).instance !== instance;
    if (condition === 'hang' || isGone) await new Promise(() => undefined);
    await sim.sleep(this.latencyMs, { node: id });
    if (!response) throw new TypeError('Failed to fetch');
    return response;
  }

  #handle(condition: Condition, room: string, body: Uint8Array): Response | undefined {
    if (condition === 'offline' || condition === 'hang') return undefined;
    if (typeof condition === 'function') return condition();
    if (typeof condition === 'number') return new Response(null, { status: condition });
    if (body.length > this.maxBytes) return new Response(null, { status: 413 });

    const merged = mergeSave(this.documents.get(room) ?? null, body);
    if (!merged) return new Response(null, { status: 400 });
    if (merged.isTooLarge) return new Response(null, { status: 413 });
    if (merged.isChanged) this.documents.set(room, merged.stored);
    return condition === 'ok' ? new Response(merged.reply) : undefined;
  }

  /** A refusal ends the retries of closed documents, which would otherwise outlive the test. */
  async #close(): Promise<void> {
    this.conditions.clear();
    this.condition = 410;
    vi.spyOn(console, 'warn').mockImplementation(() => undefined);
    for (const editor of this.#editors) editor.act(() => editor.saving.destroy());
    await this.sim.run(40_000);
    this.cluster.close();
    vi.restoreAllMocks();
  }
}

/** Returns a stored document in which every other character has been deleted. */
export function corrected(correctionCount: number): Uint8Array {
  const doc = new Y.Doc();
  const text = doc.getText('text');
  doc.transact(() => {
    text.insert(0, 'ab'.repeat(correctionCount));
    text.applyDelta(
      Array(correctionCount)
        .fill([{ retain: 1 }, { delete: 1 }])
        .flat(),
    );
  });
  return Y.encodeStateAsUpdate(doc);
}

export function documentWith(text: string): Y.Doc {
  const doc = new Y.Doc();
  doc.getText('text').insert(0, text);
  return doc;
}
