import { describe, expect, it } from 'vitest';
import type { Watch, WorldOptions } from './bounds.ts';
import { BROKEN_RULES, type BrokenRule } from './broken-rules.ts';
import { exhausted, LIMIT_MS } from './exhausted.ts';
import { canonical } from './interner.ts';
import { type Finding, search } from './search.ts';
import { traceOf } from './trace.ts';
import { World } from './world.ts';

// Tests the model checker itself: it must find planted bugs, and its reductions must be sound.

describe('with a safety rule disabled', { timeout: LIMIT_MS }, () => {
  const cases = BROKEN_RULES.map((broken) => [broken.when, broken] as const);

  it.each(cases)('Q2, Q3, Q8, Q9: an epoch has two winners when %s', (_when, { name, world }) => {
    const { states, finding } = found({ ...world, watched: ['wins'] });
    expect(finding.violation).toMatch(/^epoch \d is won by \w\d-1 and by \w\d-1$/);
    console.info(`without ${name}: ${finding.steps.length} steps, found in ${states} states`);
  });

  it.each<[Watch, RegExp]>([
    ['fence', /^fence: \w1-1 and \w1-1 in epoch 1$/],
    ['disk', /^disk: two votes in epoch 1$/],
  ])('Q3, X1: detects a violation of the %s invariant', (watch, violation) => {
    const { world } = BROKEN_RULES.find(({ name }) => name === 'votesOnce') as BrokenRule;
    const bounds = { epochs: 1, versions: 1, hasFence: true };
    expect(found({ ...world, ...bounds, watched: [watch] }).finding.violation).toMatch(violation);
  });

  it('Q8: prints the counterexample step by step', () => {
    const { world } = BROKEN_RULES.find(({ name }) => name === 'votesOnce') as BrokenRule;
    const checked = new World({ ...world, watched: ['wins'] });
    const lines = traceOf(checked, search(checked).finding as Finding).split('\n');
    expect(lines[0]).toMatch(
      /^ {2}1\. A campaigns +A: epoch 1, 0\.1\{A B C\}, voted for A, candidate/,
    );
    expect(lines.at(-1)).toMatch(/^ +epoch 1 is won by .+ \(6 steps\)$/);
  });
});

describe('state space reduction', { timeout: LIMIT_MS }, () => {
  it.each<[WorldOptions]>([
    [{ epochs: 2, versions: 1 }],
    [{ epochs: 1 }],
    [{ epochs: 1, hasLoss: true }],
  ])('Q8, Q9: symmetry reduction accounts for every state: %o', (bounds) => {
    const all = exhausted({ ...bounds, hasSymmetry: false });
    expect(exhausted(bounds).named).toBe(all.states);
  });

  it.each<[WorldOptions]>([[{ voters: 2, epochs: 2 }], [{ epochs: 1, versions: 2 }]])(
    'Q8, Q9: atomic and interleaved writes reach the same states: %o',
    (bounds) => {
      const apart = statesAtRest({ ...bounds, hasOpenWrites: true });
      expect(apart.size).toBeGreaterThan(1000);
      const atOnce = statesAtRest(bounds);
      expect([...apart].filter((state) => !atOnce.has(state)).slice(0, 1)).toEqual([]);
      expect(atOnce.size).toBe(apart.size);
    },
  );
});

function found(options: WorldOptions): { readonly states: number; readonly finding: Finding } {
  const { states, finding } = search(new World(options));
  if (!finding) throw new Error('no counterexample found');
  return { states, finding };
}

/** Returns a canonical string for every state with no pending write. */
function statesAtRest(options: WorldOptions): ReadonlySet<string> {
  const world = new World({ ...options, hasSymmetry: false });
  const texts = new Set<string>();
  const onVisit = (state: Int32Array) => {
    const voters = world.voters(state);
    if (voters.some(({ voterState }) => voterState.isStoring)) return;
    const packets = world.packets(state).map(canonical).sort();
    texts.add(canonical([voters, packets, world.history(state)]));
  };
  search(world, { onVisit });
  return texts;
}
