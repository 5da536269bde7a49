import { checkParts, integer, type Rules } from '@doyen/core/internal';
import type { IceServer } from '../protocol/protocol.ts';

/** A TURN server that shares a secret with this server, such as coturn with `use-auth-secret`. */
export interface TurnOptions {
  /**
   * One address or several. `host[:port]` stands for that server over both UDP and TCP. A `turn:`
   * or `turns:` URL is used as given.
   */
  readonly urls: string | readonly string[];
  /** coturn's `static-auth-secret`. Clients never see it. */
  readonly secret: string;
  /**
   * How long credentials can open new links. Clients renew them.
   * @defaultValue 86400000, one day
   */
  readonly lifetimeMs?: number;
}

/** Issues expiring credentials, as in draft-uberti-behave-turn-rest-00, section 2.2. */
export async function issueCredentials(options: TurnOptions): Promise<IceServer> {
  const { urls, secret, lifetimeMs = LIFETIME_MS } = options;
  // coturn applies `user-quota` to the part after the colon, so clients must not share it.
  const username = `${Math.ceil((Date.now() + lifetimeMs) / 1000)}:${crypto.randomUUID()}`;
  const encoder = new TextEncoder();
  const key = await crypto.subtle.importKey('raw', encoder.encode(secret), HMAC, false, ['sign']);
  const signature = await crypto.subtle.sign(HMAC, key, encoder.encode(username));
  const credential = btoa(String.fromCharCode(...new Uint8Array(signature)));
  return { urls: [urls].flat().flatMap(toUrls), username, credential };
}

/** @throws TypeError or RangeError naming the invalid field, but not its value. */
export function checkTurn(turn: TurnOptions | undefined, operation: string): void {
  if (turn !== undefined) checkParts('turn', TURN, turn, ['urls', 'secret'], operation);
}

/** Whether `url` follows RFC 7064. A browser refuses a whole list over one malformed entry. */
export function isStunUrl(url: string): boolean {
  return isHostAndPort(/^stuns?:(.+)$/.exec(url)?.[1]);
}

/** Whether `url` follows RFC 7065. */
function isTurnUrl(url: string): boolean {
  return isHostAndPort(/^turns?:(.+?)(\?transport=(udp|tcp))?$/.exec(url)?.[1]);
}

function isHostAndPort(text = ''): boolean {
  return /^(\w[\w.-]*|\[[\da-f:.]+\])(:[1-9]\d*)?$/i.test(text) && URL.canParse(`http://${text}`);
}

/** Networks that block UDP are a main reason to run TURN, so a bare host also gets TCP. */
function toUrls(address: string): string[] {
  if (/^turns?:/.test(address)) return [address];
  return [`turn:${address}`, `turn:${address}?transport=tcp`];
}

export const TURN: Rules<TurnOptions> = {
  urls: {
    type: 'string',
    expected: 'a host such as turn.example, or a URL such as turns:turn.example:443?transport=tcp',
    isMet: (urls) => {
      const list = [urls].flat();
      const isAddress = (url: unknown) => typeof url === 'string' && toUrls(url).every(isTurnUrl);
      return list.length > 0 && list.every(isAddress);
    },
    // A common mistake is `turn:user:password@host`.
    isSecret: true,
  },
  secret: {
    type: 'string',
    expected: "the TURN server's shared secret",
    isMet: (secret) => typeof secret === 'string' && secret !== '',
    isSecret: true,
  },
  lifetimeMs: integer(1000),
};

const HMAC = { name: 'HMAC', hash: 'SHA-1' };
const LIFETIME_MS = 24 * 60 * 60 * 1000;
