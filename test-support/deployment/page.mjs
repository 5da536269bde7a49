// What the README's snippets expect of their page, and a user who keeps buying seats.
const PURCHASE_INTERVAL_MS = 250;

const purchases = [];
let timer;

async function buy() {
  const startMs = performance.now();
  await globalThis.room.actions.buy(crypto.randomUUID());
  return performance.now() - startMs;
}

Object.assign(globalThis, {
  statuses: new Set(),
  notices: [],
  button: {},
  hint: {},
  output: {
    set value(notice) {
      globalThis.notices.push(notice);
    },
  },
  hasCheckedMail: false,
  render: () => globalThis.statuses.add(globalThis.room.status),
  checkMail() {
    globalThis.hasCheckedMail = true;
  },

  /** Returns the refusal that the README's handler shows, and takes it out of `notices`. */
  async clickBuy() {
    const refusal = await globalThis.button.onclick();
    globalThis.notices = globalThis.notices.filter((notice) => notice !== refusal);
    return refusal ?? 'bought';
  },
  startBuying() {
    timer = setInterval(() => purchases.push(buy()), PURCHASE_INTERVAL_MS);
  },
  /** Makes a last purchase, waits for all of them, and returns the longest wait in milliseconds. */
  async stopBuying() {
    purchases.push(buy());
    clearInterval(timer);
    return Math.max(...(await Promise.all(purchases.splice(0))));
  },
});
