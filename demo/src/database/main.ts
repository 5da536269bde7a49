import { mountDevtools, sharedNodes } from '@doyen/core/devtools';
import { site } from '#site';
import { nameIn } from '../address.ts';
import { nameOf } from '../name.ts';
import { ignoreDoubleClicks } from '../view/double-click.ts';
import { byId, setText } from '../view/element.ts';
import { nameLinks } from '../view/masthead.ts';
import { showWayOut } from '../view/way-out.ts';
import { showTable } from './database-page.ts';
import { createKillSwitch } from './kill-switch.ts';
import { type Table, tables } from './table.ts';

declare global {
  /** Exposed for the console and for tests. */
  var doyenTable: { readonly table: Table['api']; killLeader(): void } | undefined;
}

await site.start();

addEventListener('hashchange', () => location.reload());
nameLinks();
ignoreDoubleClicks();
mountDevtools({ target: byId('devtools'), nameOf });
Object.defineProperty(globalThis, 'doyen', { get: () => sharedNodes()[0] });

try {
  if (!isSecureContext)
    throw new Error(
      'Browsers keep a database only for localhost and HTTPS. Open this page on the computer that runs the demo.',
    );
  if (!navigator.storage.getDirectory)
    throw new Error('This page needs Chrome 108, Firefox 114, Safari 16.4 or newer.');
  const name = nameIn(new URL(location.href));
  // Rejects if storage is blocked, in which case the page would wait for a leader forever.
  await navigator.storage.getDirectory();
  const table = tables(name);
  const controls = { table: table.api, killLeader: createKillSwitch(name) };
  globalThis.doyenTable = controls;
  showTable(name, table, () => controls.killLeader());
} catch (error) {
  // On a phone, the empty table would push the explanation off the first screen.
  byId('data').hidden = true;
  setText(byId('verdict'), 'This tab could not join.');
  showWayOut(byId('hint'), error);
}
