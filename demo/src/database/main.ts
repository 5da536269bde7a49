import { nameIn } from '../address.ts';
import { DatabasePage } from './database-page.ts';
import { TableTab } from './table-tab.ts';

declare global {
  /** Exposed for the console and for tests. */
  var doyenTable: TableTab | undefined;
}

const page = new DatabasePage();

async function open(): Promise<void> {
  if (!isSecureContext) {
    return page.showFailure('The database requires HTTPS or localhost.');
  }
  try {
    const tab = await TableTab.open(`table of ${nameIn(new URL(location.href))}`);
    globalThis.doyen = tab.node;
    globalThis.doyenTable = tab;
    page.show(tab);
  } catch (error) {
    page.showFailure(error instanceof Error ? error.message : String(error));
  }
}

addEventListener('hashchange', () => location.reload());
void open();
