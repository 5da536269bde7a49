/**
 * Returns a sub-millisecond wall clock that is comparable across processes. It calibrates
 * `performance.now()` against the moment `Date.now()` ticks. Preemption can only make an offset too
 * small, so the largest of several samples is used.
 */
export function wallClock() {
  const offset = Math.max(...Array.from({ length: TICKS }, offsetAtTick));
  return () => performance.now() + offset;
}

function offsetAtTick() {
  const before = Date.now();
  let tick = before;
  while (tick === before) tick = Date.now();
  return tick - performance.now();
}

const TICKS = 5;
