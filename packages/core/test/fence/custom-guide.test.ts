// Runs the guide's fence for another database, on a table in memory.
import { transformSync } from 'esbuild';
import { describe, expect, it } from 'vitest';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { FencedError, type FunctionFence, judge } from '../../src/fence/index.ts';
import { Mutex } from '../../src/fence/mutex.ts';
import { fenceContract, simulate } from '../../src/testing/index.ts';

const snippet = readSnippet('docs/guide/quorums-and-fencing.md', 'judge(');
const { code } = transformSync(snippet.replace(/^import .*|^export /gm, ''), { loader: 'ts' });

function createDatabase() {
  const mutex = new Mutex();
  let mark: string | null = null;

  /** Commits the mark only if `work` succeeds. */
  const transaction = (work: (tx: object) => Promise<unknown>) =>
    mutex.run(async () => {
      let draft = mark;
      async function query(sql: string, [value = '']: string[] = []) {
        if (sql.startsWith('UPDATE')) draft = value;
        return [{ mark: draft }];
      }
      const result = await work({ query });
      mark = draft;
      return result;
    });

  const scope = { transaction, judge, FencedError };
  const load = new Function(...Object.keys(scope), `${code} return fence;`);
  const fence: FunctionFence = load(...Object.values(scope));
  return { fence, rows: [] as string[] };
}

describe("X3: the guide's fence for another database", () => {
  fenceContract({
    suite: { describe, it },
    setup() {
      const { fence, rows } = createDatabase();
      return {
        effects: async () => rows,
        restart: async () => undefined,
        client: () => ({
          fence,
          append: (token, text) => fence.admit(token, () => void rows.push(text)),
        }),
      };
    },
  });
});

it("X2b: with the guide's fence, a job recovers after all members restart", async () => {
  const { fence, rows } = createDatabase();
  await fence.open({ cluster: 'sim', epoch: 40, holder: 'before the restart' });

  const sim = simulate({ seed: 1, cluster: 'sim' });
  for (const id of sim.ids) {
    void sim.node(id).leadership.lead(({ token }) => fence.admit(token, () => void rows.push(id)));
  }
  await sim.runUntil(() => rows.length > 0, { withinMs: 20_000 });
  expect(await fence.highestEpoch()).toBeGreaterThan(40);
});
