import type { SharedSnapshot } from '@doyen/core/shared';
import { Drawing } from '../view/drawing.ts';
import { byId, setAttributes, setText } from '../view/element.ts';
import { explain } from '../view/explain.ts';
import { tabIcon } from '../view/tab-icon.ts';
import { insertAlone, tallyOf } from './insert-run.ts';
import { ItemTable } from './item-table.ts';
import { RowGrid } from './row-grid.ts';
import type { Table } from './table.ts';

/** Renders the database page and turns button clicks into calls to the leader. */
export function showTable(name: string, table: Table, killLeader: () => void): void {
  const { api, subscribe, getSnapshot } = table;
  const grid = new RowGrid(byId('rows'), byId('legend'));
  const items = new ItemTable(byId('items'), {
    change: (change) => report('item-error', api.change(change)),
    remove: (id) => report('item-error', api.remove(id)),
    redraw: () => drawing.soon(),
  });
  const drawing = new Drawing(() => {
    const snapshot = getSnapshot();
    drawState(snapshot);
    items.show(snapshot.value.items);

    const { rows } = snapshot.value;
    const isLoading = snapshot.status !== 'ready' && rows.length === 0;
    const tally = isLoading ? 'Loading…' : tallyOf(rows);
    grid.show(rows, tally);
    setText(byId('tally'), tally);
  });
  subscribe(() => drawing.soon());

  const insert = byId<HTMLButtonElement>('insert');
  byId('add').addEventListener('click', () => report('item-error', api.add()));
  insert.addEventListener('click', async () => {
    if (insert.ariaDisabled === 'true') return;
    // Unlike `disabled`, this keeps the keyboard focus.
    insert.ariaDisabled = 'true';
    await report('call-error', insertAlone(name, api, { killLeader, onBlocked }));
    insert.ariaDisabled = 'false';
  });
  for (const id of ['add', 'insert']) byId<HTMLButtonElement>(id).disabled = false;
}

function onBlocked(isBlocked: boolean): void {
  const message = 'Another tab is already inserting, so this one did not start.';
  setText(byId('call-error'), isBlocked ? message : '');
}

/** Shows a call's error in the element `id`, until the next call. */
function report(id: string, call: Promise<void>): Promise<void> {
  setText(byId(id), '');
  return call.catch((error) => setText(byId(id), explain(error)));
}

function drawState({ status, error, isLeader }: SharedSnapshot<unknown>): void {
  document.body.classList.toggle('leads', isLeader);
  document.title = `${isLeader ? '♛ ' : ''}Doyen database`;
  setAttributes(byId('icon'), { href: tabIcon('#4f8dff', isLeader) });
  if (error) {
    setText(byId('verdict'), 'The database is unavailable.');
    setText(byId('hint'), explain(error));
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
