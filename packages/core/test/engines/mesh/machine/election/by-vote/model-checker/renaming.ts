/** Permutes voter names throughout a value. */
export class Renaming {
  /** The inverse permutation: which voter ends up with each name. */
  readonly bearers: readonly number[];
  readonly #names: ReadonlyMap<string, string>;

  /** Voter `i` gets the name of voter `order[i]`. */
  constructor(ids: readonly string[], order: readonly number[]) {
    this.bearers = ids.map((_id, voter) => order.indexOf(voter));
    this.#names = new Map(ids.map((id, voter) => [id, ids[order[voter] as number] as string]));
  }

  renamed<Value>(value: Value): Value {
    return this.#rename(value) as Value;
  }

  #rename(value: unknown): unknown {
    if (typeof value === 'string') return this.#renameText(value);
    if (value === null || typeof value !== 'object') return value;
    // Voter lists must stay sorted by id.
    if (Array.isArray(value)) return value.map((part) => this.#rename(part)).sort(compareIds);
    const parts = Object.entries(value).map(([key, part]) => [key, this.#rename(part)]);
    return Object.fromEntries(parts);
  }

  /** Only ids, storage ids and instances start with a voter's letter. */
  #renameText(text: string): string {
    return (this.#names.get(text.charAt(0)) ?? text.charAt(0)) + text.slice(1);
  }
}

/** Returns every non-identity permutation that leaves the last `fixed` names in place. */
export function renamingsOf(ids: readonly string[], fixed: number): Renaming[] {
  const free = ids.length - fixed;
  const last = ids.map((_id, voter) => voter).slice(free);
  return orders(free)
    .map((order) => new Renaming(ids, [...order, ...last]))
    .slice(1);
}

/** Returns all permutations of `count` indexes, starting with the identity. */
function orders(count: number): number[][] {
  if (count === 0) return [[]];
  const shorter = orders(count - 1);
  const places = Array.from({ length: count }, (_, index) => count - 1 - index);
  return places.flatMap((at) => shorter.map((order) => order.toSpliced(at, 0, count - 1)));
}

/** Values that are not voters keep their order. */
function compareIds(a: unknown, b: unknown): number {
  const [{ id: one }, { id: other }] = [a ?? {}, b ?? {}] as [{ id?: string }, { id?: string }];
  if (one === undefined || other === undefined || one === other) return 0;
  return one < other ? -1 : 1;
}
