import { html, keyed } from '../view/element.ts';
import { type Item, type ItemChange, MAX_AMOUNT } from './content.ts';

/** Callbacks for when the user edits or removes a row. */
export interface ItemActions {
  /** Resolves once the change has been saved or refused. */
  change(change: ItemChange): Promise<void>;
  remove(id: number): void;
  redraw(): void;
}

/** Renders the editable table. */
export class ItemTable {
  readonly #body: HTMLElement;
  readonly #actions: ItemActions;
  /** The fields that are being edited, which `show()` must not overwrite. */
  readonly #drafts = new WeakMap<HTMLInputElement, 'typing' | 'saving'>();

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
      if (nameField) this.#fill(nameField, name);
      if (amountField) this.#fill(amountField, String(amount));
    });
  }

  #makeRow(id: number): HTMLTableRowElement {
    const name = html('input', {
      'aria-label': 'Item',
      placeholder: 'Item',
      maxlength: 60,
      autocomplete: 'off',
    });
    const amount = html('input', {
      'aria-label': 'Quantity',
      type: 'number',
      required: true,
      min: 0,
      max: MAX_AMOUNT,
    });
    const remove = html('button', { class: 'button small', type: 'button' }, 'Remove');
    this.#watch(name, (text) => ({ id, name: text }));
    this.#watch(amount, (text) => ({ id, amount: Number.parseFloat(text) }));
    remove.addEventListener('click', () => this.#actions.remove(id));
    return html('tr', {}, html('td', {}, name), html('td', {}, amount), html('td', {}, remove));
  }

  #watch(field: HTMLInputElement, read: (text: string) => ItemChange): void {
    field.addEventListener('input', () => {
      this.#drafts.set(field, 'typing');
      // A page that reloads or closes fires no `change`. Text that is not valid brings back the
      // value from before the edit, or typing 1000 would leave 100.
      void this.#actions.change(read(field.validity.valid ? field.value : field.defaultValue));
    });
    // Typing that is taken back fires no `change`.
    field.addEventListener(
      'blur',
      () => this.#drafts.get(field) !== 'saving' && this.#discard(field),
    );
    field.addEventListener('change', async () => {
      this.#drafts.set(field, 'saving');
      if (field.validity.valid) field.defaultValue = field.value;
      await this.#actions.change(read(field.value));
      if (this.#drafts.get(field) === 'saving') this.#discard(field);
    });
  }

  #discard(field: HTMLInputElement): void {
    this.#drafts.delete(field);
    this.#actions.redraw();
  }

  #fill(field: HTMLInputElement, value: string): void {
    if (this.#drafts.has(field)) return;
    if (field.value !== value) field.value = value;
    if (field.defaultValue !== value) field.defaultValue = value;
  }
}
