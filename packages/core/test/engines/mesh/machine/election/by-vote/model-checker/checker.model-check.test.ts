import { describe, expect, it } from 'vitest';
import { exhausted, LIMIT_MS } from './exhausted.ts';

// Model-checks the voter state machine. `npm run model-check` uses larger bounds.

describe('every state of three voters', { timeout: LIMIT_MS }, () => {
  it('Q3, Q8, Q9: each epoch has one winner and storage is monotonic in over a million states', () => {
    expect(exhausted({ versions: 2 }).named).toBeGreaterThan(1_000_000);
  });

  it('X1, Q8, Q9: the fence is monotonic with one holder per epoch across two voter changes', () => {
    exhausted({ epochs: 2, hasFence: true });
  });

  it('Q2, Q8, Q9: losing storage never causes a second winner', () => {
    exhausted({ epochs: 1, hasLoss: true });
  });

  it('Q1, Q1e, Q8, Q9: a write that fails or is interrupted never causes a second winner', () => {
    exhausted({ epochs: 2, versions: 2, hasOpenWrites: true });
  });
});
