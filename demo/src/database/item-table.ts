import { html, keyed } from '../view/element.ts';
import type { Item } from './content.ts';

/** Callbacks for when the user edits or removes a row. */
export interface ItemActions {
  change(item: Item): void;
  remove(item: Item): void;
}

/** Renders the editable table. */
export class ItemTable {
  readonly #body: HTMLElement;
  readonly #actions: ItemActions;

  constructor(body: HTMLElement, actions: ItemActions) {
    this.#body = body;
    this.#actions = actions;
  }

  show(items: readonly Item[]): void {
    const rows = keyed(
      this.#body,
      items.map(({ id }) => String(id)),
      (id) => this.#makeRow(Number(id)),
    );
    items.forEach(({ name, amount }, index) => {
      const [nameField, amountField] = rows[index]?.querySelectorAll('input') ?? [];
      if (nameField) fill(nameField, name);
      if (amountField) fill(amountField, String(amount));
    });
  }

  #makeRow(id: number): HTMLTableRowElement {
    const name = html('input', { 'aria-label': 'Item', maxlength: 60, autocomplete: 'off' });
    const amount = html('input', { 'aria-label': 'Quantity', type: 'number', min: 0, max: 999 });
    const remove = html('button', { class: 'button small', type: 'button' }, 'Remove');
    const item = (): Item => ({ id, name: name.value, amount: Number(amount.value) });
    for (const field of [name, amount]) {
      field.addEventListener('change', () => this.#actions.change(item()));
    }
    remove.addEventListener('click', () => this.#actions.remove(item()));
    return html('tr', {}, html('td', {}, name), html('td', {}, amount), html('td', {}, remove));
  }
}

/** Skips a focused field so that typing is not overwritten. */
function fill(field: HTMLInputElement, value: string): void {
  if (field !== document.activeElement && field.value !== value) field.value = value;
}
