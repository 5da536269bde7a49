/** The part of a test runner that contracts use. */
export interface ContractSuite {
  describe(title: string, body: () => void): void;
  it(title: string, body: () => Promise<void>, timeoutMs?: number): void;
}

/** Returns the test runner's global `describe` and `it`. */
export function globalSuite(contract: string): ContractSuite {
  const { describe, it } = globalThis as Partial<ContractSuite>;
  if (describe === undefined || it === undefined) {
    throw new TypeError(
      `${contract}: option suite must be { describe, it } from your test runner, ` +
        'because they are not defined globally.',
    );
  }
  return { describe, it };
}

export function check(met: boolean, otherwise: string): void {
  if (!met) throw new Error(otherwise);
}

export function equal<T>(actual: T, expected: T, what: string): void {
  check(Object.is(actual, expected), `${what}: expected ${expected}, got ${actual}`);
}

export function same(one: Uint8Array, two: Uint8Array): boolean {
  return one.length === two.length && one.every((byte, index) => byte === two[index]);
}
