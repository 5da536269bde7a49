import { renderTile } from './mandelbrot.ts';
import type { Picture } from './picture.ts';
import { runInSlices } from './time-slicing.ts';

/** A message from the page to its worker. */
export type WorkerRequest =
  | { readonly type: 'render'; readonly picture: Picture; readonly tile: number }
  /** Simulates a frozen page, whose workers are paused too. */
  | { readonly type: 'pause' }
  | { readonly type: 'resume' };

export interface WorkerAnswer {
  readonly tile: number;
  readonly pixels: Uint8Array;
}

let endPause: (() => void) | null = null;
let paused: Promise<void> | null = null;

addEventListener('message', ({ data }: MessageEvent<WorkerRequest>) => {
  if (data.type === 'render') void answer(data.picture, data.tile);
  else if (data.type === 'pause') pause();
  else resume();
});

async function answer(picture: Picture, tile: number): Promise<void> {
  const pixels = await runInSlices(renderTile(picture, tile), () => paused);
  postMessage({ tile, pixels } satisfies WorkerAnswer, { transfer: [pixels.buffer] });
}

function pause(): void {
  paused ??= new Promise((resolve) => {
    endPause = resolve;
  });
}

function resume(): void {
  endPause?.();
  endPause = null;
  paused = null;
}
