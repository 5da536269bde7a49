// What a job meets in a page or a process, as opposed to a cluster.
import { afterEach, expect, it, vi } from 'vitest';
import { join as joinTabs } from '../../../src/engines/tabs/index.ts';
import { shared } from '../../../src/features/shared/index.ts';
import { type DoyenNode, join, memory } from '../../../src/index.ts';
import { fakeTabs } from '../../../src/testing/index.ts';

afterEach(() => vi.restoreAllMocks());

it('join() without a transport names the entry point for tabs', async () => {
  await expect(join({ cluster: 'mail' } as never)).rejects.toThrow("'@doyen/core/tabs'");
});

it('J3c: joining again with the same id waits for the work of the node that is leaving', async () => {
  const options = { cluster: 'rejoin', id: 'a' };
  const first = await join({ ...options, transport: memory() });
  const log: string[] = [];
  await new Promise<void>((started) => {
    void first.leadership.lead(async ({ sleep }) => {
      started();
      await sleep(Infinity).catch(() => new Promise((resolve) => setTimeout(resolve, 50)));
      log.push('stopped');
    });
  });
  void first.leave();
  const second = await join({ ...options, transport: memory() });
  log.push('joined');
  await new Promise((resolve) => void second.leadership.lead(resolve));
  expect([log, second.inspect().faults]).toEqual([['stopped', 'joined'], []]);
  await second.leave();
});

it('J5: the sleep() of a shared resource ends when the resource closes', async ({
  onTestFinished,
}) => {
  onTestFinished(fakeTabs().close);
  const log: string[] = [];
  const factory = async ({ sleep }: { sleep(ms: number): Promise<void> }) => {
    await sleep(1);
    log.push('slept');
    sleep(Infinity).catch(() => log.push('closed'));
  };
  const unsubscribe = shared('sleeper', factory, { keyed: false, idleTimeoutMs: 0 }).subscribe(
    () => undefined,
  );
  await expect.poll(() => log).toEqual(['slept']);
  unsubscribe();
  await expect.poll(() => log).toEqual(['slept', 'closed']);
});

it('J6: warns if a hot reload leaves the old work running', async ({ onTestFinished }) => {
  onTestFinished(fakeTabs().close);
  const node = await joinTabs({ cluster: 'mail' });
  vi.stubGlobal('document', new EventTarget());
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  const evaluate = (query: string) => {
    const controller = new AbortController();
    const source = `return node.leadership.lead(() => {}, { signal })\n//# sourceURL=http://app/job.ts${query}`;
    const run = new Function('node', 'signal', source) as (
      ...args: [DoyenNode, AbortSignal]
    ) => Promise<void>;
    run(node, controller.signal).catch(() => undefined);
    return controller;
  };
  evaluate('').abort();
  evaluate('?t=1');
  evaluate('?t=1');
  expect(warn).not.toHaveBeenCalled();
  evaluate('?t=2');
  const advice = /old code is still running.+import\.meta\.hot\.data/;
  expect(warn.mock.calls).toEqual([['%s', expect.stringMatching(advice)]]);
});
