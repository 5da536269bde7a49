import { table } from '../statistics.mjs';
import { KEEPALIVE_MS } from './times.mjs';

/**
 * Prints checks of the form `{ name, value, min, max }`, and fails the process if a value is out of
 * range.
 */
export function report(title, checks) {
  const rows = checks.map(({ name, value, min = 0, max = Infinity }) => {
    const isMet = value >= min && value <= max;
    if (!isMet) process.exitCode = 1;
    return [name, Math.round(value), formatRange(min, max), isMet ? 'ok' : '**failed**'];
  });
  table([title, 'measured', 'allowed', ''], rows);
  console.log();
}

function formatRange(min, max) {
  if (max === Infinity) return min === 0 ? 'any' : `at least ${min}`;
  return min === max ? max : `${min}–${max}`;
}

/** Checks that a page neither reconnected nor forked, given the counts of its `Activity`. */
export function stayedConnected(who, { opened, closed, provisional }) {
  return [
    { name: `${who}: sockets opened or closed`, value: opened + closed, max: 0 },
    { name: `${who}: updates while \`provisional\``, value: provisional, max: 0 },
  ];
}

/** Checks that a page saw no change and sent only keepalives. */
export function rested(who, { connecting, absences, frames, sent }, durationMs) {
  const due = Math.round(durationMs / KEEPALIVE_MS);
  return [
    { name: `${who}: updates while \`connecting\``, value: connecting, max: 0 },
    { name: `${who}: updates with someone missing from \`online\``, value: absences, max: 0 },
    { name: `${who}: frames sent`, value: frames, max: 0 },
    { name: `${who}: keepalives sent`, value: sent - frames, min: due - 1, max: due + 1 },
  ];
}
