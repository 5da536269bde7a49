// Chromium discards the messages and lock grants of a page that is in `print()`. The simulator
// imitates that, and this checks the result in the browser, beside a plain socket as the control.
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, it } from 'vitest';
import { setUpOffices } from './office.ts';

/** A provider's next frame would reveal the loss too, but only after up to 15 s. */
const PROMPTLY = { timeout: 5000, interval: 50 };

describe('a tab that prints', () => {
  const start = setUpOffices('y-websocket', { canPrint: true });

  it.each(['plain', 'tabs'] as const)(
    'Y40: is current and saves again afterward, on a %s socket',
    async (socket) => {
      const office = await start(socket);
      await office.open('leader');
      const printer = await office.open('printer');
      const colleague = await office.colleague(printer);

      const closePreview = await printer.tab.print();
      await colleague.write('a');
      await office.open('newcomer');
      await sleep(2500);
      await closePreview();

      await printer.write('b');
      await printer.until({ letters: 'ab', isSaved: true }, PROMPTLY);
      await colleague.until({ letters: 'ab' }, PROMPTLY);
    },
  );
});
