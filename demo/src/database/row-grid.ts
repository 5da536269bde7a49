import { colorOfEpoch } from '../name.ts';
import { html, keyed, setAttributes, setText } from '../view/element.ts';
import type { NumberedRow } from './content.ts';
import { ROW_COUNT } from './insert-run.ts';

/** Renders the numbered rows as squares, colored by the epoch that inserted them. */
export class RowGrid {
  readonly #grid: HTMLElement;
  readonly #legend: HTMLElement;

  constructor(grid: HTMLElement, legend: HTMLElement) {
    this.#grid = grid;
    this.#legend = legend;
    for (let number = 1; number <= ROW_COUNT; number += 1) grid.append(html('i'));
  }

  show(rows: readonly NumberedRow[], tally: string): void {
    const epochs = new Map(rows.map(({ number, epoch }) => [number, epoch]));
    [...this.#grid.children].forEach((cell, index) => {
      const epoch = epochs.get(index + 1);
      const style = epoch === undefined ? undefined : `--color: ${colorOfEpoch(epoch)}`;
      setAttributes(cell, { style });
    });
    setAttributes(this.#grid, { 'aria-label': tally });
    this.#showLegend(rows);
  }

  #showLegend(rows: readonly NumberedRow[]): void {
    const epochs = [...new Set(rows.map(({ epoch }) => epoch))].sort((a, b) => a - b);
    const entries = keyed(this.#legend, epochs.map(String), (epoch) => {
      const style = `--color: ${colorOfEpoch(Number(epoch))}`;
      return html('li', {}, html('span', { class: 'dot', style }), html('span'));
    });
    epochs.forEach((epoch, index) => {
      const text = entries[index]?.lastElementChild;
      const count = rows.filter((row) => row.epoch === epoch).length;
      if (text) setText(text, `${count} inserted in epoch ${epoch}`);
    });
  }
}
