export function mean(values) {
  return values.reduce((sum, value) => sum + value, 0) / values.length;
}

/** Formats milliseconds as seconds. */
export function seconds(ms) {
  return Number.isFinite(ms) ? (ms / 1000).toFixed(2) : 'never';
}
