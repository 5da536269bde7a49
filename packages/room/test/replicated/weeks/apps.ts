// One list, as nine authors might write it after reading only the README.
import type { ActionContext } from '../../../src/replicated/index.ts';

export interface Item {
  id?: number | string;
  /** Unique, so that the checker knows an item whatever its id. */
  text: string;
  isDone: boolean;
}

export interface List {
  nextId: number;
  likes: number;
  /** Each app has its own format. */
  items: unknown[];
}

export interface Input {
  /** Identifies the call in a `rollback` event. */
  tag: string;
  /** An item's id or, without one, its index. For a new item, a slot that is free. */
  target?: number | string;
}

/** How an app stores its items. */
interface Layout {
  /** Whether two additions can compete for an id or a slot. */
  readonly isContended?: boolean;
  /** The calls to choose from, if people use this app differently from a list. */
  readonly names?: readonly ('add' | 'toggle' | 'remove')[];
  empty(): unknown[];
  read(list: List): Item[];
  add(list: List, input: Input, call: ActionContext, random: () => number): void;
  toggle(list: List, input: Input): void;
  remove(list: List, input: Input): void;
}

type CreateId = (list: List, call: ActionContext, random: () => number) => Item['id'];

const ROWS = 12;
const SLOTS_PER_ROW = 4;
export const SLOTS = ROWS * SLOTS_PER_ROW;

export const APPS = {
  'counter ids': { ...flatItems((list) => list.nextId++), isContended: true },
  'highest id + 1': flatItems(
    ({ items }) => 1 + Math.max(0, ...(items as Item[]).map(({ id }) => Number(id))),
  ),
  'random ids': flatItems((_list, _call, random) => `random-id-${random()}`),
  'ids from call.id': flatItems((_list, call) => call.id),
  indexes: flatItems(),
  'early returns': seats(),
  'nested items': listOf(
    ({ text, isDone }) => ({ product: { text }, isDone }),
    ({ product, isDone }) => ({ text: product.text, isDone }),
  ),
  tuples: listOf(
    ({ text, isDone }) => [text, isDone] as const,
    ([text, isDone]) => ({ text, isDone }),
  ),
  'a board': board(),
} satisfies Record<string, Layout>;

export type App = keyof typeof APPS;

export function actionsOf(app: App, random: () => number) {
  const { add, toggle, remove, empty } = APPS[app];
  return {
    add: (list: List, input: Input, call: ActionContext) => add(list, input, call, random),
    toggle,
    remove,
    reset(list: List, _input: Input) {
      list.items = empty();
    },
    like(list: List, _input: Input) {
      list.likes += 1;
    },
  };
}

function flatItems(createId?: CreateId): Layout {
  const same = (item: Item) => item;
  return listOf(same, same, createId);
}

function listOf<Stored extends object>(
  encode: (item: Item) => Stored,
  decode: (stored: Stored) => Item,
  createId?: CreateId,
): Layout {
  const isTarget = (input: Input) => (stored: unknown, index: number) =>
    (decode(stored as Stored).id ?? index) === input.target;
  return {
    empty: () => [],
    read: ({ items }) => (items as Stored[]).map(decode),
    add(list, { tag }, call, random) {
      const id = createId?.(list, call, random);
      // New items go on top, so that the others move.
      list.items.unshift(encode({ ...(id !== undefined && { id }), text: tag, isDone: false }));
    },
    toggle(list, input) {
      const stored = list.items.find(isTarget(input)) as Stored | undefined;
      if (!stored) return;
      const item = decode(stored);
      Object.assign(stored, encode({ ...item, isDone: !item.isDone }));
    },
    remove(list, input) {
      list.items = list.items.filter((item, index) => !isTarget(input)(item, index));
    },
  };
}

/** An item's id is its slot, and adding one returns quietly if that is taken. */
function seats(): Layout {
  return {
    ...flatItems(),
    isContended: true,
    add({ items }, { tag, target }) {
      if ((items as Item[]).some(({ id }) => id === target)) return;
      items.push({ id: target, text: tag, isDone: false });
    },
  };
}

/** A slot is two adjacent cells, and toggling an item moves it from one to the other. */
function board(): Layout {
  type Cell = string | null;
  const locate = ({ items }: List, slot: Input['target']) => {
    const row = items[Math.floor(Number(slot) / SLOTS_PER_ROW)] as Cell[];
    const at = 2 * (Number(slot) % SLOTS_PER_ROW);
    return { row, at, left: row[at] as Cell, right: row[at + 1] as Cell };
  };
  return {
    isContended: true,
    // A game has few pieces and many moves.
    names: ['add', 'add', 'toggle', 'toggle', 'toggle', 'toggle', 'remove', 'remove'],
    empty: () => Array.from({ length: ROWS }, () => Array(2 * SLOTS_PER_ROW).fill(null)),
    read: ({ items }) =>
      (items as Cell[][])
        .flat()
        .flatMap((text, at) =>
          text ? [{ id: Math.floor(at / 2), text, isDone: at % 2 === 1 }] : [],
        ),
    add(list, { tag, target }) {
      const { row, at, left, right } = locate(list, target);
      if (left || right) throw new Error('Slot taken');
      row[at] = tag;
    },
    toggle(list, { target }) {
      const { row, at, left, right } = locate(list, target);
      row.splice(at, 2, right, left);
    },
    remove(list, { target }) {
      const { row, at } = locate(list, target);
      row.fill(null, at, at + 2);
    },
  };
}
