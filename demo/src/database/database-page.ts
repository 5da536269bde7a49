import { FaultList } from '../editor/fault-list.ts';
import { WriterList } from '../editor/writer-list.ts';
import { nameOf, shortId } from '../name.ts';
import { Drawing } from '../view/drawing.ts';
import { byId, setAttributes, setText } from '../view/element.ts';
import { nameLinks } from '../view/masthead.ts';
import { tabIcon } from '../view/tab-icon.ts';
import { insertRows, tallyOf } from './insert-run.ts';
import { ItemTable } from './item-table.ts';
import { RowGrid } from './row-grid.ts';
import { type TableTab, tabOf } from './table-tab.ts';

/** Renders the database page and turns button clicks into calls to the leader. */
export class DatabasePage {
  readonly #tabs = new WriterList(byId('tabs'));
  readonly #faults = new FaultList(byId('complaints'));
  readonly #grid = new RowGrid(byId('rows'), byId('legend'));
  readonly #items = new ItemTable(byId('items'), {
    change: (item) => this.#call(({ table }) => table.change(item)),
    remove: ({ id }) => this.#call(({ table }) => table.remove({ id })),
  });
  readonly #drawing = new Drawing(() => this.#draw());
  #tab: TableTab | null = null;

  constructor() {
    nameLinks();
    const insert = byId<HTMLButtonElement>('insert');
    byId('add').addEventListener('click', () => this.#call(({ table }) => table.add()));
    insert.addEventListener('click', async () => {
      insert.disabled = true;
      await this.#call(insertRows);
      insert.disabled = false;
    });
  }

  show(tab: TableTab): void {
    this.#tab = tab;
    tab.addEventListener('change', () => this.#drawing.soon());
    for (const id of ['add', 'insert']) byId<HTMLButtonElement>(id).disabled = false;
    this.#drawing.now();
  }

  /** Shows why this tab could not join. */
  showFailure(why: string): void {
    setText(byId('verdict'), 'This tab could not join.');
    setText(byId('hint'), why);
  }

  async #call(act: (tab: TableTab) => Promise<void>): Promise<void> {
    const tab = this.#tab;
    if (tab) await act(tab).catch((error: unknown) => tab.logFault(error));
  }

  #draw(): void {
    const tab = this.#tab;
    if (!tab) return;
    drawState(tab);
    const { members, id: self } = tab.node;
    const pages = members.filter(({ id }) => id === tabOf(id));
    this.#tabs.show(pages, tab.leader);
    setText(byId('tab-count'), String(pages.length));
    const { items, rows } = tab.content.value;
    this.#items.show(items);
    this.#grid.show(rows);
    setText(byId('tally'), tallyOf(rows));
    this.#faults.show(tab.faults.all);
    setAttributes(byId('no-complaints'), { hidden: tab.faults.all.length > 0 });
    setAttributes(byId('icon'), { href: tabIcon(self, tab.leader === self) });
  }
}

function drawState({ node, leader }: TableTab): void {
  const { id: self, leadership, members } = node;
  const { epoch } = leadership;
  const leads = leader === self;
  setText(byId('verdict'), headlineOf(self, leader));
  const isAlone = members.every(({ id }) => tabOf(id) === self);
  setText(
    byId('hint'),
    isAlone
      ? 'Open another tab to edit the same database.'
      : 'Close the leader’s tab at any time, and another tab takes over.',
  );
  setText(byId('self'), `${nameOf(self)} ${shortId(self)}`);
  setText(byId('leader'), leader === null ? 'none' : `${nameOf(leader)} ${shortId(leader)}`);
  setText(byId('epoch'), String(epoch));
  setAttributes(document.body, { class: leads ? 'database leads' : 'database' });
  document.title = `${leads ? '♛ ' : ''}${nameOf(self)} · epoch ${epoch} · Doyen database`;
}

function headlineOf(self: string, leader: string | null): string {
  if (leader === null) return 'No leader. Calls are queued.';
  if (leader === self) return 'This tab leads and holds the database.';
  return `${nameOf(leader)} leads. This tab calls it.`;
}
