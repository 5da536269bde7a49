/** Formats milliseconds as seconds. */
export function seconds(ms) {
  return Number.isFinite(ms) ? (ms / 1000).toFixed(2) : 'never';
}
