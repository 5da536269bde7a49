/** Strings become text nodes, so other members cannot inject markup. */
export function element<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  attributes: Record<string, string> = {},
  ...children: (Node | string)[]
): HTMLElementTagNameMap[Tag] {
  const created = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) created.setAttribute(name, value);
  created.append(...children);
  return created;
}

/** Leaves unchanged text alone, which preserves selections and keeps live regions quiet. */
export function setText(target: Element, text: string): void {
  if (target.textContent !== text) target.textContent = text;
}

/** Assigning to `hidden` would make the browser recompute styles at every refresh. */
export function setHidden(target: Element, isHidden: boolean): void {
  target.toggleAttribute('hidden', isHidden);
}

/** A table of text that updates in place and is hidden while empty. */
export class Table {
  readonly root: HTMLTableElement;
  readonly #title: string;
  readonly #caption = element('caption');
  readonly #body = element('tbody');

  constructor(title: string, columns: readonly string[]) {
    const headers = columns.map((column) => element('th', { scope: 'col' }, column));
    const head = element('thead', {}, element('tr', {}, ...headers));
    this.#title = title;
    this.root = element('table', {}, this.#caption, head, this.#body);
  }

  show(rows: readonly (readonly string[])[], maxRows = Infinity): void {
    const body = this.#body;
    const shown = rows.slice(0, maxRows);
    const count = rows.length > maxRows ? `${maxRows} of ${rows.length}` : rows.length;
    setHidden(this.root, rows.length === 0);
    setText(this.#caption, `${this.#title} (${count})`);

    while (body.rows.length > shown.length) body.deleteRow(-1);
    for (const [index, texts] of shown.entries()) {
      const row = body.rows[index] ?? body.insertRow();
      for (const [column, text] of texts.entries()) {
        setText(row.cells[column] ?? row.insertCell(), text);
      }
    }
  }
}
