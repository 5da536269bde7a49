import { setTimeout } from 'node:timers/promises';

const MESH_LIMIT_MS = 60_000;
/**
 * Tabs that led alone for a moment agree on one of them once they have met, so only a leader that lasts
 * counts.
 */
const SETTLED_MS = 300;
const POLL_MS = 20;
/** Two nodes have nobody to confirm a silence; anything longer is a failure. */
const FAILOVER_LIMIT_MS = 30_000;

/** All tabs of one cluster. */
export class Tabs {
  #browser;
  #url;
  #size;
  #isRelayed;
  #pages = [];

  /** `isRelayed`: the tabs have no links to each other, and one more member passes on their messages. */
  constructor(browser, { url, size, isRelayed }) {
    this.#browser = browser;
    this.#url = url;
    this.#size = size;
    this.#isRelayed = isRelayed;
  }

  /** Opens all at once; milliseconds until each is linked with each and all name one leader. */
  async open() {
    const started = Date.now();
    const pages = Array.from({ length: this.#size }, () => this.#page());
    this.#pages = await Promise.all(pages);
    return (await this.#settled()).since - started;
  }

  /** Opens one more; milliseconds from the start of its node, when the page has loaded. */
  async add() {
    const page = await this.#page();
    this.#pages.push(page);
    const { since } = await this.#settled();
    return since - (await page.evaluate(() => globalThis.nodeStartedAt));
  }

  /** Milliseconds from the act until the last survivor is told of the new leader. */
  async failover(act) {
    const { leader, page } = await this.#leader();
    this.#pages = this.#pages.filter((other) => other !== page);
    const tookMs = await this.#untilSucceeded(leader, () => act(page));
    await page.context().close();
    return tookMs;
  }

  /** The same, when `kill` ends all these tabs at once, and `count` tabs of another browser survive. */
  async failoverTo(browser, count, kill) {
    this.#browser = browser;
    this.#size += count;
    const survivors = await Promise.all(Array.from({ length: count }, () => this.#page()));
    this.#pages.push(...survivors);
    const { leader, page } = await this.#leader();
    if (survivors.includes(page)) throw new Error('A newcomer has taken the lead.');
    this.#pages = survivors;
    return this.#untilSucceeded(leader, kill);
  }

  /** Blocks the main thread of the leader. */
  async stall(ms) {
    const { page } = await this.#leader();
    await page.evaluate((forMs) => {
      for (const end = Date.now() + forMs; Date.now() < end; );
    }, ms);
  }

  async close() {
    await Promise.all(this.#pages.map((page) => page.context().close()));
    this.#pages = [];
  }

  async #leader() {
    const { leader } = await this.#settled();
    const ids = await this.#each(() => globalThis.doyen.id);
    return { leader, page: this.#pages[ids.indexOf(leader)] };
  }

  async #untilSucceeded(leader, act) {
    const listening = this.#each(nextLeader, { former: leader, limitMs: FAILOVER_LIMIT_MS });
    // Each page has begun to listen before the act: its evaluation is queued behind this one.
    const named = await this.#each(() => globalThis.doyen.leadership.current?.id);
    if (named.some((id) => id !== leader)) throw new Error('The leader changed before the act.');
    const acted = Date.now();
    await act();
    return Math.max(...(await listening)) - acted;
  }

  /** Waits until all are linked and have named one leader at one epoch for a while; since when. */
  async #settled() {
    const deadline = Date.now() + MESH_LIMIT_MS;
    for (let since, last; Date.now() < deadline; await setTimeout(POLL_MS)) {
      const asked = Date.now();
      const expected = { size: this.#size, isRelayed: this.#isRelayed };
      const [claim, ...others] = await this.#each(claimOfMesh, expected);
      const isOne = claim !== null && others.every((other) => other === claim);
      if (!isOne || claim !== last) since = asked;
      last = isOne ? claim : undefined;
      if (isOne && asked - since >= SETTLED_MS) return { since, leader: JSON.parse(claim)[0] };
    }
    throw new Error(`The tabs do not agree on a leader within ${MESH_LIMIT_MS} ms.`);
  }

  /** What each page answers. */
  #each(work, arg) {
    return Promise.all(this.#pages.map((page) => page.evaluate(work, arg)));
  }

  async #page() {
    const context = await this.#browser.newContext();
    const page = await context.newPage();
    await page.addInitScript(noteNodeStart);
    await page.goto(this.#url);
    return page;
  }
}

export function closePage(page) {
  return page.close();
}

export async function crashPage(page) {
  const crashed = page.waitForEvent('crash');
  const session = await page.context().newCDPSession(page);
  // The page dies before it can answer; the event proves that it did.
  session.send('Page.crash').catch(() => undefined);
  await crashed;
}

/** Runs in the page: the leader and the epoch that it names, once it has a way to every other. */
function claimOfMesh({ size, isRelayed }) {
  const node = globalThis.doyen;
  const leader = node?.leadership.current;
  if (!leader || node.members.length !== (isRelayed ? size + 1 : size)) return null;
  const isLinked = node.members.every(
    ({ link, status }) => (isRelayed || link !== 'relayed') && status === 'alive',
  );
  return isLinked ? JSON.stringify([leader.id, node.leadership.epoch]) : null;
}

/** Runs in the page before its own code: notes when that publishes its node. */
function noteNodeStart() {
  let node;
  Object.defineProperty(globalThis, 'doyen', {
    configurable: true,
    get: () => node,
    set(value) {
      globalThis.nodeStartedAt ??= Date.now();
      node = value;
    },
  });
}

/** Runs in the page: the time at which somebody else than the former leader is named. */
function nextLeader({ former, limitMs }) {
  const { leadership } = globalThis.doyen;
  return new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error('no new leader')), limitMs);
    leadership.addEventListener('change', ({ leader }) => {
      if (leader && leader.id !== former) resolve(Date.now());
    });
  });
}
