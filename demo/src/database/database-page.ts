import type { SharedSnapshot } from '@doyen/core/shared';
import { Drawing } from '../view/drawing.ts';
import { byId, setAttributes, setText } from '../view/element.ts';
import { explain } from '../view/explain.ts';
import { tabIcon } from '../view/tab-icon.ts';
import { insertRows, tallyOf } from './insert-run.ts';
import { ItemTable } from './item-table.ts';
import { RowGrid } from './row-grid.ts';
import type { Table } from './table.ts';

/** Renders the database page and turns button clicks into calls to the leader. */
export function showTable({ api, subscribe, getSnapshot }: Table, killLeader: () => void): void {
  const grid = new RowGrid(byId('rows'), byId('legend'));
  const items = new ItemTable(byId('items'), {
    change: (item) => report(api.change(item)),
    remove: ({ id }) => report(api.remove(id)),
  });
  const drawing = new Drawing(() => {
    const snapshot = getSnapshot();
    drawState(snapshot);
    items.show(snapshot.value.items);
    grid.show(snapshot.value.rows);
    setText(byId('tally'), tallyOf(snapshot.value.rows));
  });
  subscribe(() => drawing.soon());

  const insert = byId<HTMLButtonElement>('insert');
  byId('add').addEventListener('click', () => report(api.add()));
  insert.addEventListener('click', async () => {
    insert.disabled = true;
    await report(insertRows(api, killLeader));
    insert.disabled = false;
  });
  for (const id of ['add', 'insert']) byId<HTMLButtonElement>(id).disabled = false;
}

export function showFailure(headline: string, error: unknown): void {
  setText(byId('verdict'), headline);
  setText(byId('hint'), explain(error));
}

/** Shows a call's error until the next call. */
function report(call: Promise<void>): Promise<void> {
  setText(byId('call-error'), '');
  return call.catch((error) => setText(byId('call-error'), explain(error)));
}

function drawState({ status, error, isLeader }: SharedSnapshot<unknown>): void {
  document.body.classList.toggle('leads', isLeader);
  document.title = `${isLeader ? '♛ ' : ''}Doyen database`;
  setAttributes(byId('icon'), { href: tabIcon('#4f8dff', isLeader) });
  if (error) {
    showFailure('The database is unavailable.', error);
    return;
  }
  const role = isLeader
    ? 'This tab leads and holds the database.'
    : 'Another tab leads. This tab calls it.';
  setText(byId('verdict'), status === 'ready' ? role : 'Connecting. Calls are queued.');
  setText(
    byId('hint'),
    'Open more tabs to edit the same database. Close the leader, and another tab takes over.',
  );
}
