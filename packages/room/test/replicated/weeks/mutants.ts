import type { Edit } from '../../../../../test-support/source-edits.ts';
import type { App } from './apps.ts';

const ACTIONS = 'protocol/actions.ts';
const FINGERPRINT = 'value/fingerprint.ts';

/** Each edit breaks the conflict check, and a week of `app` must then report `violation`. */
export const WEEK_MUTANTS: [name: string, app: App, violation: RegExp, edit: Edit][] = [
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
];
