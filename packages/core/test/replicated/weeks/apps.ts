// One list, as five authors might write it after reading only the README.
import type { ActionContext } from '../../../src/features/replicated/index.ts';

export interface Item {
  id?: number | string;
  /** Unique, so that the checker knows an item whatever its id. */
  text: string;
  isDone: boolean;
}

export interface List {
  nextId: number;
  likes: number;
  items: Item[];
}

/** `tag` identifies the call in a `rollback` event. `target` is an item's id or, without one, its index. */
export interface Input {
  tag: string;
  target?: number | string;
}

type CreateId = (list: List, call: ActionContext, random: () => number) => Item['id'];

export const APPS = {
  'counter ids': (list) => list.nextId++,
  'highest id + 1': ({ items }) => 1 + Math.max(0, ...items.map(({ id }) => Number(id))),
  'random ids': (_list, _call, random) => `random-id-${random()}`,
  'ids from call.id': (_list, call) => call.id,
  indexes: () => undefined,
} satisfies Record<string, CreateId>;

export type App = keyof typeof APPS;

export function actionsOf(app: App, random: () => number) {
  const isTarget = (input: Input) => (item: Item, index: number) =>
    (item.id ?? index) === input.target;
  return {
    add(list: List, { tag }: Input, call: ActionContext) {
      const id = (APPS[app] as CreateId)(list, call, random);
      // New items go on top, so that the others move.
      list.items.unshift({ ...(id !== undefined && { id }), text: tag, isDone: false });
    },
    toggle(list: List, input: Input) {
      const item = list.items.find(isTarget(input));
      if (item) item.isDone = !item.isDone;
    },
    remove(list: List, input: Input) {
      list.items = list.items.filter((item, index) => !isTarget(input)(item, index));
    },
    reset(list: List, _input: Input) {
      list.items = [];
    },
    like(list: List, _input: Input) {
      list.likes += 1;
    },
  };
}
