// Runs the printed jobs in virtual time.
import { transformSync } from 'esbuild';
import { describe, expect, test, vi } from 'vitest';
import { cluster, leaderOf } from '../../../../../test-support/simulated-cluster.ts';
import { readSnippet } from '../../../../../test-support/snippet.mjs';
import { read } from '../../../../../test-support/source.ts';
import { type Shared, shared } from '../../../src/features/shared/index.ts';
import type { DoyenNode, Work } from '../../../src/index.ts';
import { fakeTabsAndTime } from '../../features/shared/fake-time.ts';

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
  { name: "the home page's job", code: readSnippet('docs/index.md', '.lead('), everyMs: 30_000 },
  { name: "the guide's job", code: readSnippet(GUIDE, 'checkMail('), everyMs: 30_000 },
  { name: 'the daily job', code: readSnippet(GUIDE, 'sendDigest('), everyMs: 60_000 },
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
    ignoresBody: true,
  },
  {
    name: "the editor's job",
    code: readSnippet('docs/guide/yjs-editor.md', '/versions'),
    everyMs: 60_000,
    ignoresBody: true,
  },
  ...['core/src/node/leadership.ts', 'core/src/node/term.ts', 'react/src/use-lead.ts'].map(
    (file) => ({ name: `the job of ${file}`, code: readExample(file), everyMs: 30_000 }),
  ),
];

describe.each(['tabs', 'mesh'] as const)('in a cluster of %s', (engine) => {
  test.each(JOBS)('$name leaves a member whose login has expired', async ({ code, everyMs }) => {
    const sim = cluster({ engine, nodes: 3 });
    const requests = await runJob(sim, code, async (id) => {
      const isExpired = id === requests[0]?.id;
      return Response.json({}, { status: isExpired ? 401 : 200 });
    });

    await sim.runUntil(() => requests.length === 6, { withinMs: 7 * everyMs + 15_000 });
    const [broken, , , healthy] = requests.map(({ id }) => id);
    expect(healthy).not.toBe(broken);
    expect(requests.slice(3).map(({ id }) => id)).toEqual([healthy, healthy, healthy]);
  });
});

test.each([
  { minutes: 29, members: 2 },
  { minutes: 30, members: 1 },
])('a job that fails every $minutes minutes is tried on $members', async ({ minutes, members }) => {
  const everyMs = minutes * 60_000;
  const code = readSnippet(GUIDE, 'checkMail(').replace('30_000', `${everyMs}`);
  const sim = cluster({ engine: 'tabs', nodes: 2 });
  const requests = await runJob(sim, code, async () => Response.json({}, { status: 401 }));

  await sim.runUntil(() => requests.length === 4, { withinMs: 4 * everyMs });
  expect(new Set(requests.map(({ id }) => id)).size).toBe(members);
});

describe.each(Object.entries(FAILURES))('with %s', (failure, respond) => {
  const jobs = JOBS.filter((job) => !('ignoresBody' in job && failure === 'a login page'));

  test.each(jobs)('$name keeps its pace while the members take turns', async (job) => {
    const sim = cluster({ engine: 'tabs', nodes: 2 });
    const requests = await runJob(sim, job.code, (_, init) => respond('', init));

    await sim.runUntil(() => requests.length === 8, { withinMs: 8 * (job.everyMs + 20_000) });
    expect(shortestGap(requests.map(({ at }) => at))).toBeGreaterThanOrEqual(job.everyMs);
    expect(new Set(requests.map(({ id }) => id))).toEqual(new Set(sim.ids));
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

/** Starts a printed job on every member, and returns the list to which its requests are added. */
async function runJob(
  sim: ReturnType<typeof cluster>,
  code: string,
  respond: (memberId: string, init: { signal: AbortSignal }) => Promise<Response>,
) {
  const requests: { id: string; at: number }[] = [];
  const signals = signalsOn((ms) => sim.sleep(ms));

  for (const id of sim.ids) {
    const fetch: Fetch = (_, init) => {
      requests.push({ id, at: sim.now });
      return respond(id, init);
    };
    // This stands in for the functions that a snippet leaves to its reader.
    const request = async () => {
      const response = await fetch('', { signal: signals.timeout(10_000) });
      if (!response.ok) throw new Error(`HTTP ${response.status}`);
      return response.json();
    };

    await evaluate(code, {
      ...importsOf(sim.node(id)),
      fetch,
      AbortSignal: signals,
      checkMail: request,
      sendDigest: request,
      db: { get: vi.fn(), set: vi.fn() },
      saving: { flush: vi.fn() },
      authorization: 'Bearer notes',
    });
  }
  return requests;
}

/** Returns the example with a loop from the doc comments of a package's file. */
function readExample(file: string): string {
  const examples = [...read(`packages/${file}`).matchAll(/@example\n(.*?)\*\//gs)];
  const example = examples.find(([, code]) => code?.includes('while (true)'))?.[1];
  if (!example) throw new Error(`${file} has no example with a loop`);
  return example.replace(/^ *\*/gm, '');
}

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
    leadership: node.leadership,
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
