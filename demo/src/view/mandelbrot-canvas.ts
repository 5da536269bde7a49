import type { Job } from '../computation/job.ts';
import { type ColorOwners, colorOf } from '../computation/member-colors.ts';
import type { TileRecord } from '../computation/progress.ts';
import { colorOfEpoch } from '../name.ts';
import { colorize } from '../palette.ts';
import { decodePixels, type Picture, pictureKey, tileArea } from '../rendering/picture.ts';

export type Tint = 'member' | 'epoch' | 'none';

/** Renders the finished tiles, with an overlay that shows who computed each one. */
export class MandelbrotCanvas {
  readonly #canvas: HTMLCanvasElement;
  readonly #outlines: HTMLCanvasElement;
  #picture: Picture | null = null;
  #painted: Job['value']['tiles'] = {};
  /** Describes what the overlay shows, so that it is painted only when that changes. */
  #outlined = '';

  constructor(canvas: HTMLCanvasElement, outlines: HTMLCanvasElement) {
    this.#canvas = canvas;
    this.#outlines = outlines;
  }

  /** Paints the tiles that are new since the last call. */
  show({ picture, tiles }: Job['value']): void {
    const isSame = this.#picture && pictureKey(this.#picture) === pictureKey(picture);
    // Tiles disappear if this tab was on the losing side of a partition.
    if (!isSame || Object.keys(this.#painted).some((id) => !(id in tiles))) this.#clear(picture);
    for (const [id, { pixels }] of Object.entries(tiles)) {
      if (!(id in this.#painted)) this.#paint(picture, Number(id), decodePixels(pixels));
    }
    this.#painted = tiles;
  }

  #clear(picture: Picture): void {
    this.#painted = {};
    this.#outlined = '';
    this.#picture = picture;
    for (const canvas of [this.#canvas, this.#outlines]) {
      canvas.width = picture.width;
      canvas.height = picture.height;
    }
  }

  #paint(picture: Picture, tile: number, pixels: Uint8Array): void {
    const area = tileArea(picture, tile);
    const image = new ImageData(colorize(pixels), area.width, area.height);
    this.#canvas.getContext('2d')?.putImageData(image, area.x, area.y);
  }

  outline(
    tiles: readonly TileRecord[],
    inFlight: ReadonlyMap<number, string>,
    tint: Tint,
    colors: ColorOwners,
  ): void {
    const context = this.#outlines.getContext('2d');
    const outlined = JSON.stringify([tiles, [...inFlight], tint, colors]);
    if (!context || !this.#picture || outlined === this.#outlined) return;
    this.#outlined = outlined;

    context.clearRect(0, 0, this.#outlines.width, this.#outlines.height);
    if (tint !== 'none') {
      for (const { id, by, epoch } of tiles) {
        this.#stroke(context, id, tint === 'member' ? colorOf(colors, by) : colorOfEpoch(epoch));
      }
    }
    for (const [tile, member] of inFlight) this.#fill(context, tile, colorOf(colors, member));
  }

  #stroke(context: CanvasRenderingContext2D, tile: number, color: string): void {
    if (!this.#picture) return;
    const { x, y, width, height } = tileArea(this.#picture, tile);
    context.strokeStyle = color;
    context.lineWidth = Math.max(1, this.#picture.tileSize / 40);
    const inset = context.lineWidth / 2 + 0.5;
    context.strokeRect(x + inset, y + inset, width - 2 * inset, height - 2 * inset);
  }

  #fill(context: CanvasRenderingContext2D, tile: number, color: string): void {
    if (!this.#picture) return;
    const { x, y, width, height } = tileArea(this.#picture, tile);
    context.globalAlpha = 0.4;
    context.fillStyle = color;
    context.fillRect(x, y, width, height);
    context.globalAlpha = 1;
    this.#stroke(context, tile, color);
  }
}
