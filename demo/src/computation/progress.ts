import { tileCount } from '../rendering/picture.ts';
import type { Job } from './job.ts';

/** One accepted result. */
export interface TileRecord {
  readonly id: number;
  /** Epoch under which the accepted result was computed. */
  readonly epoch: number;
  /** Id of the member that computed it. */
  readonly by: string;
  /** How many times the tile is known to have been computed. */
  readonly computed: number;
}

export interface Progress {
  /** The picture's revision, or 0 if there is no picture. */
  readonly revision: number;
  readonly total: number;
  readonly done: number;
  readonly tiles: readonly TileRecord[];
  /** The count of this picture's results that were rejected for a stale epoch. */
  readonly refusedStale: number;
}

export function progressOf(job: Job | undefined): Progress {
  if (!job?.isReady) return { revision: 0, total: 0, done: 0, tiles: [], refusedStale: 0 };
  const { picture, attempts, refusedStale } = job.value;
  const tiles = Object.entries(job.value.tiles).map(([key, { epoch, by }]) => {
    const id = Number(key);
    return { id, epoch, by, computed: attempts[id] ?? 1 };
  });
  const { revision } = picture;
  return { revision, total: tileCount(picture), done: tiles.length, tiles, refusedStale };
}
