import { describe, expect, it } from 'vitest';
import {
  type Fence,
  FencedError,
  type FenceRefusal,
  type FencingToken,
  judge,
} from '../../src/fence/index.ts';
import {
  type FenceClient,
  type FenceHarness,
  fenceContract,
} from '../../src/testing/contracts/fence-contract.ts';

/** A resource that can be configured to violate each fence guarantee. */
class LaxResource implements FenceHarness {
  #texts: string[] = [];
  #mark: FencingToken | null = null;
  readonly #wrong: Partial<Record<Mistake, true>>;

  constructor(...mistakes: readonly Mistake[]) {
    this.#wrong = Object.fromEntries(mistakes.map((mistake) => [mistake, true]));
  }

  client(): FenceClient {
    const fence: Fence = {
      open: async (token) => this.#admit(token, !this.#wrong['open raises nothing']),
      admit: async () => undefined,
      highestEpoch: async () => this.#mark?.epoch ?? 0,
    };
    return { fence, append: (token, text) => this.#append(token, text) };
  }

  async effects(): Promise<readonly string[]> {
    return this.#texts;
  }

  async restart(): Promise<void> {
    if (this.#wrong['forgets its mark']) this.#mark = null;
    if (this.#wrong['loses effects']) this.#texts = [];
  }

  async #append(token: FencingToken, text: string): Promise<void> {
    if (this.#wrong['effect before the verdict']) this.#texts.push(text);
    this.#admit(token, true);
    if (this.#wrong['time between verdict and effect']) {
      // Later effects overtake earlier ones.
      for (let turns = 12 - (token.epoch % 11); turns > 0; turns -= 1) await null;
    }
    if (!this.#wrong['effect before the verdict']) this.#texts.push(text);
  }

  #admit(token: FencingToken, raises: boolean): void {
    const verdict = this.#verdict(token);
    if (verdict !== 'admitted') throw this.#refusal(token, verdict);
    if (raises) this.#mark = token;
  }

  #verdict(token: FencingToken) {
    const verdict = this.#wrong['any token'] ? lax(this.#mark, token) : judge(this.#mark, token);
    if (verdict === 'conflict' && this.#wrong['compares only epochs']) return 'admitted';
    if (verdict === 'foreign' && this.#wrong['takes any cluster']) return 'admitted';
    if (verdict === 'stale' && this.#wrong['takes old epochs']) return 'admitted';
    return verdict;
  }

  #refusal(token: FencingToken, verdict: FenceRefusal): FencedError {
    const highestEpoch = this.#wrong['tells no mark'] ? 0 : (this.#mark?.epoch ?? 0);
    return new FencedError(token, { verdict, highestEpoch });
  }
}

function lax(mark: FencingToken | null, token: FencingToken) {
  return (token?.epoch ?? 0) >= (mark?.epoch ?? 0) ? 'admitted' : 'stale';
}

const MISTAKES = [
  'any token',
  'compares only epochs',
  'effect before the verdict',
  'forgets its mark',
  'loses effects',
  'open raises nothing',
  'takes any cluster',
  'takes old epochs',
  'tells no mark',
  'time between verdict and effect',
] as const;
type Mistake = (typeof MISTAKES)[number];

/** Returns the titles of the contract tests that a resource fails. */
async function failures(setup: () => FenceHarness): Promise<string[]> {
  const tests: [title: string, body: () => Promise<void>][] = [];
  const suite = {
    describe: (_title: string, body: () => void) => body(),
    it: (title: string, body: () => Promise<void>) => void tests.push([title, body]),
  };
  fenceContract({ suite, setup });
  const failed: string[] = [];
  for (const [title, body] of tests) await body().catch(() => failed.push(title));
  return failed;
}

describe('fenceContract', () => {
  it('X3: passes a correct resource', async () => {
    expect(await failures(() => new LaxResource())).toEqual([]);
  });

  it.each(MISTAKES)('X3: detects a faulty resource: %s', async (mistake) => {
    expect(await failures(() => new LaxResource(mistake))).not.toEqual([]);
  });

  it('requires a restart hook for a durable fence', async () => {
    const setup = () => Object.assign(new LaxResource(), { restart: undefined });
    expect((await failures(setup as () => FenceHarness)).length).toBeGreaterThan(0);
  });
});
