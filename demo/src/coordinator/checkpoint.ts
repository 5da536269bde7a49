import { type Picture, pictureKey, scatteredTiles, tileArea, tileCount } from './picture.ts';

/** One accepted result. */
export interface TileRecord {
  readonly id: number;
  /** Epoch under which the accepted result was computed. */
  readonly epoch: number;
  /** Id of the member that computed it. */
  readonly by: string;
  /** How many times this node knows the tile was computed. */
  readonly computed: number;
}

export interface Progress {
  /** The picture's revision, or 0 if there is no picture. */
  readonly revision: number;
  readonly total: number;
  readonly done: number;
  readonly tiles: readonly TileRecord[];
  readonly refusedStale: number;
}

/** Receives changes to a `Checkpoint`. */
export interface CheckpointListener {
  pictureChanged(picture: Picture): void;
  tileAccepted(record: TileRecord, pixels: Uint8Array): void;
}

interface AcceptedTile {
  record: TileRecord;
  readonly pixels: Uint8Array;
}

/**
 * A replica of the finished tiles. Every member keeps one so that any member can take over. The
 * leader's replica is authoritative: its tiles overwrite a follower's.
 */
export class Checkpoint {
  #picture: Picture | null = null;
  #key = '';
  #order: readonly number[] = [];
  #tiles = new Map<number, AcceptedTile>();
  /** Attempt counts for tiles with no accepted result yet. */
  #attempts = new Map<number, number>();
  #refusedStale = 0;
  readonly #listener: CheckpointListener;

  constructor(listener: CheckpointListener) {
    this.#listener = listener;
  }

  get picture(): Picture | null {
    return this.#picture;
  }

  /** Empty until there is a picture. */
  get key(): string {
    return this.#key;
  }

  get done(): number {
    return this.#tiles.size;
  }

  get total(): number {
    return this.#picture ? tileCount(this.#picture) : 0;
  }

  get isComplete(): boolean {
    return this.#picture !== null && this.done === this.total;
  }

  /** The cluster-wide count of results rejected for a stale epoch. */
  get refusedStale(): number {
    return this.#refusedStale;
  }

  /** Switches to `picture` and discards all tiles, unless it is already the current picture. */
  show(picture: Picture): void {
    const key = pictureKey(picture);
    if (key === this.#key) return;
    this.#picture = picture;
    this.#key = key;
    this.#order = scatteredTiles(picture);
    this.#tiles.clear();
    this.#attempts.clear();
    this.#listener.pictureChanged(picture);
  }

  has(tile: number): boolean {
    return this.#tiles.has(tile);
  }

  get(tile: number): { readonly record: TileRecord; readonly pixels: Uint8Array } | undefined {
    return this.#tiles.get(tile);
  }

  /** Stores a result, replacing any earlier one. Returns `false` if its size is wrong. */
  accept(record: TileRecord, pixels: Uint8Array): boolean {
    if (!this.#picture) return false;
    const area = tileArea(this.#picture, record.id);
    if (pixels.length !== area.width * area.height) return false;
    const computed = Math.max(record.computed, this.computed(record.id));
    const merged = { ...record, computed };
    this.#attempts.delete(record.id);
    this.#tiles.set(record.id, { record: merged, pixels });
    this.#listener.tileAccepted(merged, pixels);
    return true;
  }

  computed(tile: number): number {
    return this.#tiles.get(tile)?.record.computed ?? this.#attempts.get(tile) ?? 0;
  }

  /** Counts a computation whose result was not accepted. */
  countAttempt(tile: number): void {
    const accepted = this.#tiles.get(tile);
    const computed = this.computed(tile) + 1;
    if (accepted) accepted.record = { ...accepted.record, computed };
    else this.#attempts.set(tile, computed);
  }

  countRefused(): void {
    this.#refusedStale += 1;
  }

  /** Merges a count received from another node. */
  learnRefused(count: number): void {
    this.#refusedStale = Math.max(this.#refusedStale, count);
  }

  /** Returns the unfinished tiles in rendering order. */
  missing(): number[] {
    return this.#order.filter((tile) => !this.has(tile));
  }

  /** Returns each tile's accepted epoch, or 0 if it is unfinished. */
  inventory(): number[] {
    return Array.from({ length: this.total }, (_, tile) => this.get(tile)?.record.epoch ?? 0);
  }

  progress(): Progress {
    const tiles = [...this.#tiles.values()].map(({ record }) => record);
    tiles.sort((a, b) => a.id - b.id);
    const { total, done, refusedStale } = this;
    return { revision: this.#picture?.revision ?? 0, total, done, tiles, refusedStale };
  }
}
