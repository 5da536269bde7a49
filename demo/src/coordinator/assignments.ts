interface Assignment {
  readonly tile: number;
  readonly member: string;
  readonly since: number;
}

/** One running and one queued, so a member never idles while waiting for the leader. */
const TILES_PER_MEMBER = 2;
/**
 * A tile takes under a second on a laptop. A live member that takes this long has probably lost its
 * worker.
 */
const TIMEOUT_MS = 20_000;

/** Tracks which member is computing each tile. */
export class Assignments {
  #byTile = new Map<number, Assignment>();

  get tiles(): ReadonlyMap<number, { readonly member: string }> {
    return this.#byTile;
  }

  clear(): void {
    this.#byTile.clear();
  }

  has(tile: number): boolean {
    return this.#byTile.has(tile);
  }

  hasRoom(member: string): boolean {
    return this.#count(member) < TILES_PER_MEMBER;
  }

  add(tile: number, member: string, now: number): void {
    this.#byTile.set(tile, { tile, member, since: now });
  }

  finish(tile: number): void {
    this.#byTile.delete(tile);
  }

  /** Frees a departed or suspect member's tiles for reassignment. */
  release(member: string): void {
    for (const { tile } of this.#of(member)) this.#byTile.delete(tile);
  }

  olderThan(ms: number, now: number): Assignment[] {
    return [...this.#byTile.values()].filter(({ since }) => now - since >= ms);
  }

  expire(now: number): void {
    for (const { tile } of this.olderThan(TIMEOUT_MS, now)) this.#byTile.delete(tile);
  }

  #count(member: string): number {
    return this.#of(member).length;
  }

  #of(member: string): Assignment[] {
    return [...this.#byTile.values()].filter((assignment) => assignment.member === member);
  }
}
