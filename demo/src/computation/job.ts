import type { DoyenNode } from '@doyen/core';
import { replicated } from '@doyen/room/replicated';
import { decodePixels, isTile, type Picture, pictureKey, tileArea } from '../rendering/picture.ts';
import { assignColors, type ColorOwners } from './member-colors.ts';

/** Everything that must survive a failover. */
export interface JobState {
  picture: Picture;
  /** The newest leader's epoch. It fences off work that earlier leaders assigned. */
  epoch: number;
  /** The accepted result for each finished tile. */
  tiles: Record<number, { epoch: number; by: string; pixels: string }>;
  /** How many results were submitted for each tile, including rejected ones. */
  attempts: Record<number, number>;
  refusedStale: number;
  /** Replicated, so that a member has the same color in every tab. */
  colors: ColorOwners;
}

export interface Assignment {
  readonly picture: Picture;
  readonly tile: number;
  readonly epoch: number;
}

interface Result extends Assignment {
  /** In base64, because a replicated state holds JSON. */
  readonly pixels: string;
}

export type Job = ReturnType<typeof openJob>;

/**
 * Opens this node's replica of the job. `firstPicture` applies only if the cluster has no job yet.
 */
export function openJob(node: DoyenNode, firstPicture: Picture) {
  const initial: JobState = {
    picture: firstPicture,
    epoch: 0,
    tiles: {},
    attempts: {},
    refusedStale: 0,
    colors: [],
  };
  return replicated(node, 'job', initial, {
    // A visitor comes to watch a picture being rendered, not to find yesterday's finished one.
    persist: false,
    // These merge by their own rules: the highest epoch and the first result of each tile win.
    overwrite: ['beginTerm', 'colorMembers', 'submit', 'restart'],
    actions: {
      beginTerm(job: JobState, epoch: number) {
        job.epoch = Math.max(job.epoch, epoch);
      },

      colorMembers(job: JobState, members: string[], call) {
        // After a merge, this list lacks the other side's members, who could lose their colors.
        if (call.isReplay) return;
        const authors = Object.values(job.tiles).map(({ by }) => by);
        job.colors = assignColors(job.colors, members, authors);
      },

      submit(job: JobState, { picture, tile, epoch, pixels }: Result, call) {
        if (pictureKey(picture) !== pictureKey(job.picture)) return;
        checkPixels(job.picture, tile, pixels);
        job.attempts[tile] = (job.attempts[tile] ?? 0) + 1;
        if (epoch < job.epoch) job.refusedStale += 1;
        else job.tiles[tile] ??= { epoch, by: call.from.id, pixels };
      },

      restart(job: JobState, _input: undefined, call) {
        // After a merge, it would erase the picture that the other side has rendered since.
        if (call.isReplay) return;
        job.picture = { ...job.picture, revision: job.picture.revision + 1 };
        job.tiles = {};
        job.attempts = {};
        job.refusedStale = 0;
      },
    },
  });
}

/** An action's input comes from another member, so its type is not a guarantee. */
function checkPixels(picture: Picture, tile: number, pixels: string): void {
  const { width, height } = tileArea(picture, tile);
  if (!isTile(picture, tile) || decodePixels(pixels).length !== width * height) {
    throw new RangeError(`Cannot accept tile ${tile}: it does not fit the picture.`);
  }
}
