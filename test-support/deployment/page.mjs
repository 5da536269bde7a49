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
  alerts: [],
  button: {},
  hasCheckedMail: false,
  render: () => globalThis.statuses.add(globalThis.room.status),
  alert: (message) => globalThis.alerts.push(message),
  checkMail() {
    globalThis.hasCheckedMail = true;
  },

  /** The README's handler passes an error to `alert`, which it looks up during the click. */
  async clickBuy() {
    const { alert } = globalThis;
    globalThis.alert = ({ message }) => message;
    const refusal = globalThis.button.onclick();
    globalThis.alert = alert;
    return (await refusal) ?? 'bought';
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
