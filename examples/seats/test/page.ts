// The example's page, plus a customer that reports to the test.
import { identifyDevice } from '../../../packages/room/src/replicated/runtime/device.ts';
import { customer as owner, seats } from '../main.ts';

export type Report =
  | { type: 'bought'; owner: string; seat: string }
  | {
      type: 'rollback';
      owner: string;
      rejected: string[];
      restored: string[];
      isTruncated: boolean;
    }
  | { type: 'error'; owner: string; message: string };

declare const report: (entry: Report) => void;

const { node } = seats;
let shopping: Promise<void> | null = null;

async function buy(seat: string): Promise<void> {
  await seats.actions.hold({ seat, customer: owner }, { timeoutMs: 60_000 });
  await seats.actions.buy({ seat, customer: owner }, { timeoutMs: 60_000 });
  report({ type: 'bought', owner, seat });
}

/** Everyone wants one of the first free seats, so customers collide. */
async function shop(): Promise<void> {
  do {
    let seat = 0;
    while (seats.value[seat]) seat += 1;
    await buy(String(seat + Math.floor(Math.random() * 3))).catch(({ message }: Error) => {
      if (!/is taken|do not hold/.test(message)) report({ type: 'error', owner, message });
    });
    // Five pages that shop any faster saturate a busy machine, and each failover then takes much
    // longer.
    await new Promise((resolve) => setTimeout(resolve, Math.random() * 1000));
  } while (shopping);
}

seats.addEventListener('rollback', ({ calls, isTruncated }) => {
  const bought = (wanted: string) =>
    calls.flatMap(({ name, input, fate }) =>
      name === 'buy' && fate === wanted ? [input.seat] : [],
    );
  report({
    type: 'rollback',
    owner,
    rejected: bought('rejected'),
    restored: bought('restored'),
    isTruncated,
  });
});
node.addEventListener('violation', (event) =>
  report({ type: 'error', owner, message: JSON.stringify(event) }),
);

const customer = {
  node,
  user: owner,
  buy,
  device: async () => (await identifyDevice(node.featureHost)).id,
  startShopping() {
    shopping ??= shop();
  },
  async stopShopping() {
    const last = shopping;
    shopping = null;
    await last;
  },
  /** Returns the owner of each sold seat. An action that changes nothing makes the read fresh. */
  async sold() {
    await seats.actions.expire('');
    const sold = Object.entries(seats.value).filter(([, { heldUntil }]) => heldUntil === null);
    return Object.fromEntries(sold.map(([seat, booking]) => [seat, booking.owner]));
  },
};

export type Customer = typeof customer;
await seats.ready();
Object.assign(globalThis, { customer });
