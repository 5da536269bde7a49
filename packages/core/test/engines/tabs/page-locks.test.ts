import { expect, it, onTestFinished, vi } from 'vitest';
import { withResolvers } from '../../../src/base/promise.ts';
import { systemBrowser } from '../../../src/engines/tabs/system-browser.ts';

function setUp() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const queries: ReturnType<typeof withResolvers<LockManagerSnapshot>>[] = [];
  const locks = {
    request: vi.fn(),
    query() {
      const query = withResolvers<LockManagerSnapshot>();
      queries.push(query);
      return query.promise;
    },
  };
  return { queries, queryAsNewNode: () => systemBrowser(locks).locks.query() };
}

it('B7g: 500 nodes of a page cause two queries, and none gets an answer from before it asked', async () => {
  const { queries, queryAsNewNode } = setUp();
  const answers = Array.from({ length: 500 }, queryAsNewNode);
  const [older, newer] = [{ held: [] }, { held: [{ name: 'new' }] }];

  queries[0]?.resolve(older);
  await vi.advanceTimersByTimeAsync(0);
  queries[1]?.resolve(newer);
  expect(queries).toHaveLength(2);
  expect(await Promise.all(answers)).toEqual([older, ...Array(499).fill(newer)]);

  void queryAsNewNode();
  expect(queries).toHaveLength(3);
});

it('B7g: a query that fails or never answers does not hold up the next', async () => {
  const { queries, queryAsNewNode } = setUp();
  const [failing] = [queryAsNewNode(), queryAsNewNode()];
  queries[0]?.reject(new Error('refused'));
  await expect(failing).rejects.toThrow('refused');
  await vi.advanceTimersByTimeAsync(0);

  const last = queryAsNewNode();
  await vi.advanceTimersByTimeAsync(1000);
  queries[2]?.resolve({ held: [] });
  expect(await last).toEqual({ held: [] });
});
