import { writeGuarded } from '../../../../../../../test-support/in-page/guarded-write.ts';
import { type JoinTabsOptions, join, tabKey } from '../../../../../src/engines/tabs/index.ts';
import type { DoyenNode, Term } from '../../../../../src/index.ts';

/**
 * A status report that a page posts to the test server. Tests cannot poll instead, because the page
 * may hang or run in a browser without a driver.
 */
export interface Report {
  readonly cluster: string;
  readonly id: string;
  /** When the page was loaded. */
  readonly loadedAtMs: number;
  /** Zero-based sequence number, since reports can arrive out of order. */
  readonly number: number;
  /** Wall-clock time in fractional milliseconds. */
  readonly atMs: number;
  readonly event: string;
  /** The leader according to this page. */
  readonly leader: string | null;
  readonly epoch: number;
}

const RESEND_MS = 3000;
const MAX_ATTEMPTS = 8;

const address = new URLSearchParams(location.search);
const cluster = address.get('cluster');
const id = address.get('id');
/**
 * WebKit can return a different `timeOrigin` on each read. If it were read for each report, the
 * observer would take one page for two, and wait for reports that it already has.
 */
const loadedAtMs = performance.timeOrigin;

let node: DoyenNode | undefined;
let term: Term | undefined;
let count = 0;
/** When `isSelf` first returned false during `hang()`. */
let lostAtMs: number | undefined;

async function enter(options: Partial<JoinTabsOptions> = {}): Promise<void> {
  node = await join({ cluster: cluster ?? '', ...(id && { id }), ...options });
  node.addEventListener('memberjoin', ({ member }) => tell(`join ${member.id}`));
  node.addEventListener('memberleave', ({ member }) => tell(`leave ${member.id}`));
  node.addEventListener('fault', ({ code }) => tell(`fault ${code}`));
  node.leadership.addEventListener('change', () => tell('change'));
  const news = node.channel('news');
  news.addEventListener('message', ({ from, data }) => tell(`${from.id}: ${data}`));
  news.addEventListener('stale', ({ from }) => tell(`stale ${from.id}`));
  node.leadership.lead(lead).catch((error) => {
    // A test that chooses the id here may provoke this, and checks `state()`.
    if (!options.id || error.code !== 'duplicate-id') throw error;
  });
  tell('enter');
}

async function lead(begun: Term): Promise<void> {
  term = begun;
  lostAtMs = undefined;
  tell('begin');
  await new Promise<void>((resolve) => {
    begun.signal.addEventListener('abort', () => {
      tell('end', lostAtMs);
      resolve();
    });
  });
}

/** Blocks the event loop for `ms`, then returns `isSelf` from the same task. */
function hang(ms: number): boolean | undefined {
  const endMs = performance.now() + ms;
  while (performance.now() < endMs) if (!node?.leadership.isSelf) lostAtMs ??= wallMs();
  const isSelf = node?.leadership.isSelf;
  tell('hung');
  term?.channel('news').broadcast(new Uint8Array([0]));
  return isSelf;
}

function hangInEachTerm(ms: number): void {
  void node?.leadership.lead(() => void hang(ms));
}

/** Sends one byte to a member, or broadcasts it if `to` is omitted. */
function send(byte: number, to?: string): string | undefined {
  const news = node?.channel('news');
  const data = new Uint8Array([byte]);
  return to === undefined ? news?.broadcast(data) : news?.send(to, data);
}

/** Attempts a fenced write with the token of this page's latest term. */
async function write(): Promise<string> {
  return term ? writeGuarded(term.token) : 'no token';
}

/**
 * Deletes the epoch database, then recreates it empty, as third-party code would by opening it.
 * Resolves once no page has it open.
 */
function forget(): Promise<void> {
  return new Promise((resolve, reject) => {
    const deletion = indexedDB.deleteDatabase('doyen-epochs');
    deletion.onerror = () => reject(deletion.error);
    deletion.onsuccess = () => {
      const opening = indexedDB.open('doyen-epochs');
      opening.onsuccess = () => resolve(opening.result.close());
    };
  });
}

function tell(event: string, atMs = wallMs()): void {
  if (!node || cluster === null) return;
  const { current, epoch } = node.leadership;
  const report: Report = {
    cluster,
    id: node.id,
    loadedAtMs,
    number: count++,
    atMs,
    event,
    leader: current?.id ?? null,
    epoch,
  };
  void deliver(JSON.stringify(report));
}

/**
 * Posts a report until the server confirms it, because one that is missing hides all later ones.
 * Firefox refuses some requests when many tabs report at once. Duplicates are harmless.
 */
async function deliver(body: string): Promise<void> {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    // `keepalive` lets the request outlive the page, but browsers limit how many may be in flight.
    const request = fetch('/report', { method: 'POST', body, keepalive: attempt === 0 });
    const isConfirmed = await new Promise((resolve) => {
      setTimeout(resolve, RESEND_MS, false);
      request.then(
        ({ ok }) => resolve(ok),
        // Later attempts wait for the timer, or an outage would use them all up at once.
        () => attempt === 0 && resolve(false),
      );
    });
    if (isConfirmed) return;
  }
}

/** Resolves once this tab lists `count` members. */
async function untilMembers(count: number): Promise<void> {
  while (node && node.members.length < count)
    await new Promise((resolve) => node?.addEventListener('memberjoin', resolve, { once: true }));
}

/** Resolves once this tab leads, or some tab has reserved an epoch and waits for the lock. */
async function untilLeadingOrNext(): Promise<void> {
  while (!node?.leadership.isSelf) {
    const { pending = [] } = await navigator.locks.query();
    if (pending.some(({ name }) => name === `doyen/${cluster}/leader`)) return;
  }
}

function wallMs(): number {
  return loadedAtMs + performance.now();
}

/**
 * Sends a byte from each of the events that an unload fires. The listeners come after the node's.
 * Each then posts its byte on a plain channel, which proves that the browser let it finish sending.
 */
function sendWhileUnloading(): void {
  const control = new BroadcastChannel(`control/${cluster}`);
  const sendAndConfirm = (byte: number): void => {
    send(byte);
    control.postMessage(byte);
  };
  addEventListener('pagehide', () => sendAndConfirm(1));
  document.addEventListener('visibilitychange', () => document.hidden && sendAndConfirm(2));
}

/** Reports each listener that finishes in another tab's `sendWhileUnloading()`. */
function watchUnloading(): void {
  const control = new BroadcastChannel(`control/${cluster}`);
  control.onmessage = ({ data }) => tell(`finished: ${data}`);
}

const page = {
  enter,
  sendWhileUnloading,
  watchUnloading,
  hang,
  hangInEachTerm,
  send,
  write,
  forget,
  tabKey,
  untilMembers,
  untilLeadingOrNext,
  confirm: () => term?.confirm().then(() => true, String),
  state: () => node?.state,
  resign: () => node?.leadership.resign(),
  transfer: (to: string) => node?.leadership.transfer(to),
};

export type ElectionPage = typeof page;

Object.assign(globalThis, { page });
addEventListener('error', ({ message }) => tell(`error ${message}`));
addEventListener('unhandledrejection', ({ reason }) => tell(`error ${reason}`));
// With `wait`, the test calls `enter()` itself, for example to join many tabs concurrently.
if (cluster !== null && !address.has('wait')) void enter();
