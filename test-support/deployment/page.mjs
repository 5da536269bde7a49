// Records what the README's snippets do, and plays a user who keeps buying seats.
const PURCHASE_INTERVAL_MS = 250;

const purchases = [];
let timer;

const buy = () => globalThis.room.actions.buy(crypto.randomUUID());

Object.assign(globalThis, {
  statuses: new Set(),
  notices: [],
  hasCheckedMail: false,
  /** The snippets use these in place of the globals, which Doyen itself keeps. */
  stubs: {
    console: {
      log: () => globalThis.statuses.add(globalThis.room?.status),
      warn: (notice) => globalThis.notices.push(notice),
      error: ({ message }) => message,
    },
    async fetch() {
      globalThis.hasCheckedMail = true;
      return Response.json([]);
    },
  },

  /** Returns `'bought'`, or the message of the error that the README's handler logs. */
  async clickBuy() {
    return (await document.onclick()) ?? 'bought';
  },
  startBuying() {
    timer = setInterval(() => purchases.push(buy()), PURCHASE_INTERVAL_MS);
  },
  /** Makes a last purchase, and waits for all of them. */
  async stopBuying() {
    purchases.push(buy());
    clearInterval(timer);
    await Promise.all(purchases.splice(0));
  },
});
