/**
 * Rendering parameters. Rendering is deterministic, so nodes with the same parameters can merge
 * their tiles.
 */
export interface Picture {
  /** Incremented on every restart. */
  readonly revision: number;
  readonly width: number;
  readonly height: number;
  /** A tile's side in pixels. Tiles on the right and bottom edges may be smaller. */
  readonly tileSize: number;
  /** A point that has not escaped after this many iterations is considered in the set. */
  readonly iterations: number;
}

export interface TileArea {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** Keeps three tabs busy long enough to watch a failover. */
export const LARGE_PICTURE: Picture = {
  revision: 1,
  width: 1024,
  height: 768,
  tileSize: 64,
  iterations: 5000,
};

const SIDE = { min: 16, max: 4096 };
const TILE_SIZE = { min: 8, max: 256 };
const ITERATIONS = { min: 1, max: 1_000_000 };
/** Together, these keep a finished picture within the 4 MiB that a replicated state can hold. */
const MAX_TILES = 4096;
const MAX_PIXELS = 2048 * 1200;

export function tileCount(picture: Picture): number {
  return columns(picture) * Math.ceil(picture.height / picture.tileSize);
}

export function tileArea(picture: Picture, tile: number): TileArea {
  const x = (tile % columns(picture)) * picture.tileSize;
  const y = Math.floor(tile / columns(picture)) * picture.tileSize;
  return {
    x,
    y,
    width: Math.min(picture.tileSize, picture.width - x),
    height: Math.min(picture.tileSize, picture.height - y),
  };
}

/** Returns a string that uniquely identifies the picture. */
export function pictureKey(picture: Picture): string {
  const { revision, width, height, tileSize, iterations } = picture;
  return `${revision}:${width}x${height}/${tileSize}@${iterations}`;
}

/** Validates untrusted parameters. Returns `null` if they are malformed or out of range. */
export function parsePicture(value: unknown): Picture | null {
  if (typeof value !== 'object' || value === null) return null;
  const { revision, width, height, tileSize, iterations } = value as Record<keyof Picture, unknown>;
  if (!isWithin(revision, { min: 1, max: Number.MAX_SAFE_INTEGER })) return null;
  if (!isWithin(width, SIDE) || !isWithin(height, SIDE)) return null;
  if (!isWithin(tileSize, TILE_SIZE) || !isWithin(iterations, ITERATIONS)) return null;
  const picture = { revision, width, height, tileSize, iterations };
  return tileCount(picture) <= MAX_TILES && width * height <= MAX_PIXELS ? picture : null;
}

export function isTile(picture: Picture, tile: unknown): tile is number {
  return isWithin(tile, { min: 0, max: tileCount(picture) - 1 });
}

export function encodePixels(pixels: Uint8Array): string {
  return btoa(Array.from(pixels, (shade) => String.fromCharCode(shade)).join(''));
}

export function decodePixels(base64: string): Uint8Array {
  return Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
}

function isWithin(value: unknown, range: { min: number; max: number }): value is number {
  return Number.isSafeInteger(value) && Number(value) >= range.min && Number(value) <= range.max;
}

function columns(picture: Picture): number {
  return Math.ceil(picture.width / picture.tileSize);
}
