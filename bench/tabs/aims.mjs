import { median, table } from '../statistics.mjs';

/** Targets as a ratio to bare Web Locks, or in milliseconds where bare locks never fail over. */
const AIMS = {
  'page hangs': { maxMs: 4000 },
  'tabs opened at once': { maxRatio: 1.25 },
};

/** `results` holds the times by scenario and contender, with `Infinity` if no tab took over. */
export function printAims(results) {
  console.log('\n### Targets\n');
  console.log('Medians; ratios are relative to bare locks.\n');
  const measured = Object.entries(AIMS).filter(([scenario]) => results.has(scenario));
  const rows = measured.map(([scenario, aim]) => {
    const times = results.get(scenario);
    return [scenario, ...judge(aim, median(times.get('doyen')), median(times.get('locks')))];
  });
  table(['what', 'target (max)', 'measured', 'met'], rows);
}

/** Returns table cells for the target, the measurement, and whether the target is met. */
export function judge({ maxRatio, maxMs }, oursMs, bareMs) {
  const [max, value, unit, digits] = maxRatio
    ? [maxRatio, oursMs / bareMs, '×', 2]
    : [maxMs, oursMs, 'ms', 0];
  const measured = Number.isFinite(oursMs) ? `${value.toFixed(digits)} ${unit}` : 'never';
  return [`${max} ${unit}`, measured, value <= max ? 'yes' : '**no**'];
}
