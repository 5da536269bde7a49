// Runs the printed jobs in virtual time.
import { transformSync } from 'esbuild';
import { describe, expect, test, vi } from 'vitest';
import { cluster, leaderOf } from '../../../../test-support/simulated-cluster.ts';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { type Shared, shared } from '../../src/features/shared/index.ts';
import type { DoyenNode, Work } from '../../src/index.ts';
import { fakeTabsAndTime } from '../shared/fake-time.ts';

const GUIDE = 'docs/guide/leader-election.md';
const DAY_MS = 86_400_000;

type Fetch = (url: string, init: { signal: AbortSignal }) => Promise<Response>;

const FAILURES: Record<string, Fetch> = {
  'a 401': async () => Response.json({}, { status: 401 }),
  'a 503': async () => Response.json({}, { status: 503 }),
  'a login page': async () => new Response('<!doctype html>'),
  'no network': () => Promise.reject(new TypeError('Failed to fetch')),
  'no response': (_, { signal }) =>
    new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason))),
};

const JOBS = [
  { name: "the README's job", code: readSnippet('README.md', '.lead('), everyMs: 30_000 },
  { name: "the guide's job", code: readSnippet(GUIDE, 'checkMail('), everyMs: 30_000 },
  {
    name: "a replica's job",
    code: `${readSnippet('docs/guide/edge-workers.md', 'function checkMail')}
      node.leadership.lead(checkMail);`,
    everyMs: 30_000,
  },
  {
    name: "the React guide's job",
    code: `${readSnippet('docs/guide/frameworks.md', 'function KeepAlive')} KeepAlive();`,
    everyMs: 5000,
  },
];

describe.each(Object.entries(FAILURES))('with %s', (_, respond) => {
  test.each(JOBS)('$name keeps its pace', async ({ code, everyMs }) => {
    const sim = cluster({ engine: 'tabs', nodes: 2 });
    const times: number[] = [];
    const fetch: Fetch = (url, init) => {
      times.push(sim.now);
      return respond(url, init);
    };

    const signals = signalsOn((ms) => sim.sleep(ms));
    for (const id of sim.ids) {
      await evaluate(code, {
        ...importsOf(sim.node(id)),
        fetch,
        AbortSignal: signals,
        checkMail: async () => (await fetch('', { signal: signals.timeout(10_000) })).json(),
      });
    }

    await sim.runUntil(() => times.length === 3, { withinMs: 100_000 });
    expect(shortestGap(times)).toBeGreaterThanOrEqual(everyMs);
  });

  test('the shared poll keeps its pace and its last result, and recovers', async () => {
    const { tabs, pass, finish } = fakeTabsAndTime();
    const times: number[] = [];
    const fetch: Fetch = async (url, init) => {
      const count = times.push(Date.now());
      return count === 2 ? respond(url, init) : Response.json(`${url} ${count}`);
    };

    const code = `${readSnippet('docs/guide/shared.md', "shared('mail'")} return mail;`;
    const render = vi.fn();
    const mail: (key: string) => Shared<unknown, string> = await evaluate(code, {
      shared,
      fetch,
      render,
      user: { id: 'ada' },
      AbortSignal: signalsOn((ms) => new Promise((resolve) => setTimeout(resolve, ms))),
    });

    await pass(45_000);
    const later = await finish(tabs.open().use(mail('ada')));
    expect(later.getSnapshot().value).toBe('/api/mail?user=ada 1');

    await pass(30_000);
    expect(later.getSnapshot().value).toBe('/api/mail?user=ada 3');
    expect(render).toHaveBeenLastCalledWith('/api/mail?user=ada 3');
    expect(shortestGap(times)).toBeGreaterThanOrEqual(30_000);
  });
});

test.each(['docs/guide/shared.md', 'packages/core/README.md'])(
  'the counter of %s counts without a timer that a hidden tab would throttle',
  async (file) => {
    const { tabs, pass, finish } = fakeTabsAndTime();
    const snippet = readSnippet(file, "shared('counter'").replace('export ', '');
    const counter: Shared<unknown, number> = await evaluate(`${snippet} return counter;`, {
      shared,
      document: {},
      console: { log: vi.fn() },
      setInterval: vi.fn(),
      setTimeout: vi.fn(),
    });

    const tab = await finish(tabs.open().use(counter));
    await pass(10_000);
    expect(tab.getSnapshot().value).toBeGreaterThanOrEqual(9);
  },
);

test('a daily job runs once a day, through a rolling deploy, a failure and an outage', async () => {
  const db = new Map<string, string>();
  const runs: string[] = [];
  let day = 20_000;
  let isDown = false;
  const scope = {
    db,
    Date: { now: () => day * DAY_MS + sim.now },
    async sendDigest(given: number) {
      runs.push(`${given} ${isDown ? 'failed' : 'sent'}`);
      if (isDown) throw new Error('HTTP 503');
    },
  };
  const code = readSnippet(GUIDE, 'sendDigest(');
  const sim = cluster({ started: (node) => void evaluate(code, { ...scope, node }) });
  await sim.run(5000);

  for (const id of sim.ids) {
    expect(leaderOf(sim)).toBe(id);
    sim.leave(id);
    await sim.run(2000);
    sim.restart(id);
    await sim.run(2000);
  }
  expect(runs.splice(0)).toEqual(['20000 sent']);

  // Midnight passes while no replica is running, and then the first attempt fails.
  for (const id of sim.ids) sim.crash(id);
  day += 1;
  isDown = true;
  sim.restart('n1');
  await sim.run(30_000);
  isDown = false;
  await sim.run(120_000);
  expect(runs).toEqual(['20001 failed', '20001 sent']);
});

/** Runs a snippet with the values in `scope` in place of its imports and globals. */
function evaluate(snippet: string, scope: object) {
  const body = snippet.replace(/^import .*|^export /gm, '');
  const { code } = transformSync(`(async () => { ${body} })()`, { loader: 'tsx' });
  const values = { console: { log: vi.fn(), warn: vi.fn(), error: vi.fn() }, ...scope };
  return new Function(...Object.keys(values), `return ${code}`)(...Object.values(values));
}

function importsOf(node: DoyenNode) {
  return {
    node,
    join: async () => node,
    useNode: () => node,
    useLead: (_: DoyenNode, work: Work) => node.leadership.lead(work),
    useIsLeader: vi.fn(),
    React: { createElement: vi.fn() },
  };
}

/** The real `AbortSignal.timeout()` follows neither the simulator nor fake timers. */
function signalsOn(sleep: (ms: number) => Promise<unknown>) {
  return {
    any: (signals: AbortSignal[]) => AbortSignal.any(signals),
    timeout(ms: number): AbortSignal {
      const controller = new AbortController();
      void sleep(ms).then(() => controller.abort(new DOMException('Timed out', 'TimeoutError')));
      return controller.signal;
    },
  };
}

function shortestGap(times: readonly number[]): number {
  return Math.min(...times.slice(1).map((time, index) => time - (times[index] as number)));
}
