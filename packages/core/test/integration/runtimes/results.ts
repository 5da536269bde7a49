import type { StoreContractOptions } from '../../../src/testing/index.ts';

export interface Result {
  readonly title: string;
  readonly error: string | null;
}

type Suite = NonNullable<StoreContractOptions<never>['suite']>;

/** Runs a contract's tests without a test runner. */
export async function resultsOf(register: (suite: Suite) => void): Promise<Result[]> {
  const tests: { readonly title: string; readonly body: () => Promise<void> }[] = [];
  register({ describe: (_, body) => body(), it: (title, body) => tests.push({ title, body }) });
  const results: Result[] = [];
  for (const { title, body } of tests) {
    const error = await body().then(
      () => null,
      (reason: unknown) => String(reason),
    );
    results.push({ title, error });
  }
  return results;
}
