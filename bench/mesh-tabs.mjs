import { setTimeout } from 'node:timers/promises';

const MESH_LIMIT_MS = 60_000;
/** Tabs may briefly lead alone before they connect, so a leader must last this long to count. */
const SETTLED_MS = 300;
const POLL_MS = 20;
/** Allows for two-node clusters, where no third member can confirm a failure. */
const FAILOVER_LIMIT_MS = 30_000;

/** All tabs of one cluster. */
export class Tabs {
  #browser;
  #url;
  #size;
  #isRelayed;
  #pages = [];

  /** With `isRelayed`, the tabs have no direct links and an extra member relays for them. */
  constructor(browser, { url, size, isRelayed }) {
    this.#browser = browser;
    this.#url = url;
    this.#size = size;
    this.#isRelayed = isRelayed;
  }

  /** Opens all tabs concurrently. Returns the milliseconds until they connect and agree. */
  async open() {
    const started = Date.now();
    const pages = Array.from({ length: this.#size }, () => this.#page());
    this.#pages = await Promise.all(pages);
    return (await this.#settled()).since - started;
  }

  /** Adds a tab. Returns the milliseconds from its node's start until all tabs agree. */
  async add() {
    const page = await this.#page();
    this.#pages.push(page);
    const { since } = await this.#settled();
    return since - (await page.evaluate(() => globalThis.nodeStartedAt));
  }

  /** Returns the milliseconds from `act` until the last survivor sees the new leader. */
  async failover(act) {
    const { leader, page } = await this.#leader();
    this.#pages = this.#pages.filter((other) => other !== page);
    const tookMs = await this.#untilSucceeded(leader, () => act(page));
    await page.context().close();
    return tookMs;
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
    // Evaluations run in order, so this also ensures that every page is listening.
    const named = await this.#each(() => globalThis.doyen.leadership.current?.id);
    if (named.some((id) => id !== leader))
      throw new Error('The leader changed before the fault was injected.');
    const acted = Date.now();
    await act();
    return Math.max(...(await listening)) - acted;
  }

  /** Waits for stable agreement on a leader and epoch, and returns when it began. */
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

  /** Evaluates `work` in every page. */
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
  // The page crashes before it can reply, so wait for the event instead.
  session.send('Page.crash').catch(() => undefined);
  await crashed;
}

/** Runs in the page. Returns its leader and epoch once it can reach every member. */
function claimOfMesh({ size, isRelayed }) {
  const node = globalThis.doyen;
  const leader = node?.leadership.current;
  if (!leader || node.members.length !== (isRelayed ? size + 1 : size)) return null;
  const isLinked = node.members.every(
    ({ link, status }) => (isRelayed || link !== 'relayed') && status === 'alive',
  );
  return isLinked ? JSON.stringify([leader.id, node.leadership.epoch]) : null;
}

/** An init script that records when the page creates its node. */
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

/** Runs in the page. Resolves with the time at which a new leader appears. */
function nextLeader({ former, limitMs }) {
  const { leadership } = globalThis.doyen;
  return new Promise((resolve, reject) => {
    setTimeout(() => reject(new Error('no new leader')), limitMs);
    leadership.addEventListener('change', ({ leader }) => {
      if (leader && leader.id !== former) resolve(Date.now());
    });
  });
}
