import { expect, test } from 'vitest';
import { SCHEDULES, seeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import type { Edit } from '../../../../test-support/source-edits.ts';
import { buildReplicated } from './schedules/build.ts';
import type { App } from './weeks/apps.ts';
import { runWeek } from './weeks/week.ts';

const build = await buildReplicated();
// The first three always run, because a few other weeks may not contain a single conflict.
const SEEDS = [...new Set([1, 2, 3, ...seeds(3)])];

// The limits keep a check that rejects everything from passing.
test.each<[App, number]>([
  ['ids from call.id', 0.15],
  ['random ids', 0.3],
  ['indexes', 0.35],
  ['highest id + 1', 0.35],
  ['counter ids', 0.55],
  ['early returns', 0.35],
  ['nested items', 0.35],
  ['tuples', 0.35],
  ['a board', 0.35],
])(
  'R34: with %s, a week does what its authors meant or tells them',
  { timeout: 60_000 * SCHEDULES },
  async (app, maxShare) => {
    let [calls, rejected] = [0, 0];
    for (const seed of SEEDS) {
      const { violations, callCount, rejectedCount } = await runWeek(build, app, seed);
      expect(violations, `seed ${seed}`).toEqual([]);
      calls += callCount;
      rejected += rejectedCount;
    }
    expect(rejected).toBeGreaterThan(0);
    expect(rejected / calls).toBeLessThan(maxShare);
  },
);

const ACTIONS = 'protocol/actions.ts';
const FINGERPRINT = 'value/fingerprint.ts';

test.each<[name: string, app: App, violation: RegExp, edit: Edit]>([
  [
    'a replay is not checked',
    'indexes',
    /^vanished/,
    [ACTIONS, 'execution.fingerprint() === call.fingerprint', 'true'],
  ],
  [
    'a replay that destroys nothing passes',
    'random ids',
    /^returned/,
    [
      ACTIONS,
      '=== call.fingerprint',
      '=== call.fingerprint || [undefined, NO_CHANGE].includes(execution.fingerprint())',
    ],
  ],
  [
    'a replay that changes nothing looks like an addition',
    'early returns',
    /^vanished/,
    [ACTIONS, 'edited.hasChanged()', 'true'],
  ],
  [
    'nested data does not identify an item',
    'nested items',
    /^toggled/,
    [FINGERPRINT, 'digest(part)', 'isContainer(part) ? 0 : digest(part)'],
  ],
  [
    'its other cells do not identify a tuple',
    'tuples',
    /^toggled/,
    [FINGERPRINT, 'if (!isResized)', 'if (!isArray(item))'],
  ],
  [
    'a cell has no position',
    'a board',
    /^erased/,
    [FINGERPRINT, 'labeled(positionOf(before, at), describe(at))', 'describe(at)'],
  ],
  [
    'an edit does not say which item it was in',
    'indexes',
    /^toggled/,
    [FINGERPRINT, 'identify(items, at, next, loss)', "''"],
  ],
  [
    'a short id identifies an item',
    'highest id + 1',
    /^toggled/,
    ['value/items.ts', "typeof id === 'string' && id.length >= UNIQUE_ID_LENGTH", 'id'],
  ],
  [
    'items are compared by position',
    'ids from call.id',
    /^needless-rejection/,
    [FINGERPRINT, 'describeItems(before, after);', 'describeLoss({ ...before }, { ...after });'],
  ],
  [
    'overwrite is ignored',
    'ids from call.id',
    /^needless-rejection: like/,
    [ACTIONS, '!definition.overwrite.includes(invocation.name)', 'true'],
  ],
])('R34: the checker catches a mutant in which %s', async (_name, app, violation, edit) => {
  const mutant = await buildReplicated([edit]);
  const found: string[] = [];
  for (let seed = 1; seed <= 10 && !found.some((each) => violation.test(each)); seed += 1)
    found.push(...(await runWeek(mutant, app, seed)).violations);
  expect(found).toContainEqual(expect.stringMatching(violation));
});
