/** Formats the median and range, as in `12.3 (11.9–14.0)`. */
export function spread(values, digits = 0) {
  const sorted = [...values].sort((a, b) => a - b);
  const at = (share) => sorted[Math.round(share * (sorted.length - 1))];
  const text = (value) => value.toLocaleString('en', { maximumFractionDigits: digits });
  if (sorted.length === 1) return text(sorted[0]);
  return `${text(median(sorted))} (${text(at(0))}–${text(at(1))})`;
}

export function median(values) {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = sorted.length / 2;
  return Number.isInteger(middle)
    ? (sorted[middle - 1] + sorted[middle]) / 2
    : sorted[Math.floor(middle)];
}

/** Returns the nearest-rank quantile. */
export function quantile(values, share) {
  const sorted = [...values].sort((one, two) => one - two);
  return sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)];
}

/** Prints a Markdown table that can be pasted into docs/reference/benchmarks.md. */
export function table(head, rows) {
  for (const cells of [head, head.map(() => '---'), ...rows]) row(cells);
}

/** Appends a row to the last table. */
export function row(cells) {
  console.log(`| ${cells.join(' | ')} |`);
}
