import { byId, html, keyed, setAttributes, setText } from '../view/element.ts';
import type { Cluster } from './cluster.ts';
import type { Log } from './log.ts';
import { NAMES } from './member.ts';
import { WINDOW_MS } from './timeline.ts';

const OUTCOMES = {
  written: '',
  stale: ' (stale, got in)',
  rejected: ' (rejected)',
};
const SHOWN_ROWS = 6;
/** With reduced motion, the timeline jumps by this much instead of scrolling. */
const JUMP_MS = 10_000;

const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

/** Draws a lane for each member, with its jobs, its faults and its late writes. */
export function drawTimeline({ timeline, log, createdAt }: Cluster): void {
  const now = performance.now();
  const overflowMs = Math.max(0, now - createdAt - WINDOW_MS);
  const shiftMs = reducedMotion.matches ? Math.ceil(overflowMs / JUMP_MS) * JUMP_MS : overflowMs;
  const start = createdAt + shiftMs;
  const percentOf = (at: number) => (100 * Math.max(0, Math.min(at, now) - start)) / WINDOW_MS;

  const writes = log.rows
    .filter(({ outcome }) => outcome !== 'written')
    .map((row) => ({ ...row, kind: row.outcome, from: row.at, to: row.at }));
  const visible = [...timeline.spans, ...writes].filter(({ to }) => to > start);
  const lanes = keyed(byId('lanes'), NAMES, (name) => html('li', {}, name, html('span')));

  NAMES.forEach((name, lane) => {
    const items = visible.filter(({ member }) => member === name);
    const keys = items.map(({ kind, from }) => `${kind} ${from}`);
    const bars = keyed(lanes[lane]?.lastElementChild as Element, keys, () => html('span'));

    items.forEach(({ kind, epoch, from, to }, index) => {
      const bar = bars[index] as HTMLElement;
      const [left, right] = [percentOf(from), 100 - percentOf(to)];
      const style = `left: ${left.toFixed(2)}%; right: ${right.toFixed(2)}%`;
      setAttributes(bar, { class: kind, style });
      if (to > from) setText(bar, kind === 'job' ? `epoch ${epoch}` : kind);
    });
  });
}

export function drawLog({ rows, totals }: Log): void {
  setText(byId('totals'), `${totals.stale} stale, ${totals.rejected} rejected`);

  const shown = rows.slice(-SHOWN_ROWS).reverse();
  const keys = shown.map(({ id }) => String(id));
  const items = keyed(byId('log'), keys, () => html('li'));

  shown.forEach(({ member, epoch, outcome, count }, index) => {
    const item = items[index] as HTMLElement;
    setAttributes(item, { class: outcome });
    const writes = count === 1 ? '1 write' : `${count} writes`;
    setText(item, `${member}, epoch ${epoch}: ${writes}${OUTCOMES[outcome]}`);
  });
}
