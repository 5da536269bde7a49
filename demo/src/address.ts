import { LARGE_PICTURE, type Picture, parsePicture } from './rendering/picture.ts';

/** Settings read from the page URL. */
export interface Address {
  /** The URL fragment, or `demo` by default. All private rooms use the same cluster name. */
  readonly cluster: string;
  /** The unvalidated secret from a private link, or `null` in a public room. */
  readonly secret: string | null;
  /** On the page's own host, so a second device needs only one URL. */
  readonly signaling: string;
  /** The picture to start if the cluster has none yet. */
  readonly picture: Picture;
  /** How many peers the page starts with. */
  readonly peers: number;
  /** Says which settings were out of range, if any. */
  readonly mistake: string | null;
}

/** The URL's fragment is wrong for this page, so trying again cannot help. */
export class AddressError extends Error {}

/** With the tab, they make three members, so a majority survives a crash. */
const DEFAULT_PEERS = 2;
/** Each peer keeps a CPU core busy. */
export const MAX_PEERS = 6;

/** Takes one tab a few seconds, which is long enough to test a failover. */
const SMALL_PICTURE: Picture = { ...LARGE_PICTURE, width: 256, height: 192, tileSize: 32 };

/**
 * Parses the page URL. `?picture=small` selects the small preset, and `width`, `height`, `tile` and
 * `iterations` override its fields. If any value is out of range, the preset is used as is.
 */
export function readAddress(url: URL): Address {
  const secret = secretIn(url);
  const { searchParams } = url;
  const preset = searchParams.get('picture') === 'small' ? SMALL_PICTURE : LARGE_PICTURE;
  const picture = pictureOf(searchParams, preset);
  const peers = Number(/^\d+$/.exec(searchParams.get('peers') ?? `${DEFAULT_PEERS}`)?.[0]);

  const mistakes = [
    !picture && 'The picture’s settings in the address are out of range, so they were ignored.',
    !(peers <= MAX_PEERS) && `The address can ask for 0 to ${MAX_PEERS} peers.`,
  ];
  return {
    cluster: secret === null ? nameIn(url) : 'private',
    secret,
    signaling: socketUrl(url, 'v1'),
    picture: picture ?? preset,
    peers: Number.isNaN(peers) ? DEFAULT_PEERS : peers,
    mistake: mistakes.filter(Boolean).join(' ') || null,
  };
}

/**
 * Returns the sanitized URL fragment, or `demo`. Throws for a private link, because names are sent
 * to the server and secrets must not be.
 */
export function nameIn(url: URL): string {
  if (secretIn(url) !== null)
    throw new AddressError('This link is for a private room, which this page does not support.');
  const name = url.hash.replace(/^#/, '').replace(/[^\w.-]/g, '');
  // A name is also a segment of a path, where `.` and `..` would lead elsewhere.
  return /^\.{0,2}$/.test(name) ? 'demo' : name.slice(0, 64);
}

/**
 * Also matches truncated or mangled private links, so that a secret is never treated as a name.
 * `#room 1` is a name, because it has neither an equals sign nor anything as long as a secret.
 */
function secretIn({ hash }: URL): string | null {
  return /[#&]room(?=$|[&=]|%3D|[^\w.-].*[\w-]{20})=?([^&]*)/i.exec(hash)?.[1] ?? null;
}

/** Returns a WebSocket URL on the page's host. */
export function socketUrl({ protocol, host }: URL, path: string): string {
  return `${protocol === 'https:' ? 'wss' : 'ws'}://${host}/${path}`;
}

function pictureOf(parameters: URLSearchParams, preset: Picture): Picture | null {
  const number = (name: string, otherwise: number) => Number(parameters.get(name) ?? otherwise);
  const wanted = {
    ...preset,
    width: number('width', preset.width),
    height: number('height', preset.height),
    tileSize: number('tile', preset.tileSize),
    iterations: number('iterations', preset.iterations),
  };
  return parsePicture(wanted);
}
