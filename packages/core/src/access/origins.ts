import { checkValue, formatValue, parseUrl, type Rule } from '../base/validation.ts';

/**
 * The exact origins that may connect, such as `https://app.example` or `capacitor://localhost`, or
 * `'*'` for any. This only restricts browsers, since other clients can omit the `Origin` header.
 */
export type Origins = readonly string[] | '*';

const ORIGIN: Rule = {
  expected: "'scheme://host[:port]' with no path or trailing slash",
  isMet(text) {
    // `url.origin` would be 'null' for an app's own scheme, such as Capacitor's or an extension's.
    const url = typeof text === 'string' ? parseUrl(text) : null;
    return url !== null && url.host !== '' && text === `${url.protocol}//${url.host}`;
  },
};

/** The rule for the option. {@link checkOrigins} checks each entry. */
export const ORIGINS: Rule = {
  type: 'string',
  expected: "'*' or an array of 'scheme://host[:port]'",
  isMet: (value) => value === '*' || Array.isArray(value),
};

/** @throws TypeError naming the first entry that is not an origin. */
export function checkOrigins(origins: Origins | undefined, operation: string): void {
  if (origins === undefined || origins === '*') return;

  checkNoWildcard(origins, operation);
  for (const [index, origin] of origins.entries()) {
    checkSpelling(`origins[${index}]`, origin, operation);
    checkValue(`origins[${index}]`, origin, ORIGIN, operation);
  }
}

/** @throws TypeError for an origin that browsers spell differently, so that it would match none. */
function checkSpelling(name: string, origin: unknown, operation: string): void {
  const url = typeof origin === 'string' && /^\w+:\/\/[^/?#@]+$/.test(origin) && parseUrl(origin);
  if (!url || ORIGIN.isMet?.(origin)) return;

  const spelled = formatValue(`${url.protocol}//${url.host}`);
  const advice = url.port === '' && /:\d+$/.test(origin) ? ' Drop the default port.' : '';
  throw new TypeError(
    `${operation}: ${name} must be ${spelled}, as browsers send it, got ${formatValue(origin)}.${advice}`,
  );
}

/** @throws TypeError for an entry with a wildcard, which is a valid URL but would match no page. */
export function checkNoWildcard(origins: unknown, operation: string): void {
  const pattern =
    Array.isArray(origins) &&
    origins.find((origin) => typeof origin === 'string' && origin.includes('*'));
  if (!pattern) return;

  throw new TypeError(
    `${operation}: origins are exact, so ${formatValue(pattern)} would match nothing. List each origin, or pass origins: '*' to ${operation} and check the origin that authorize receives. With '*', authenticate by token, not by cookie.`,
  );
}

/** Checks a request's origin. Without an allowlist, it must match the server's host and port. */
export function isOriginAllowed(
  { origin, host }: { origin?: string | undefined; host?: string | undefined },
  origins: Origins | undefined,
): boolean {
  if (origin === undefined || origins === '*') return true;
  if (origins !== undefined) return origins.includes(origin);
  return host !== undefined && parseUrl(origin)?.host === host.toLowerCase();
}

/**
 * Returns a copy of a request's headers for `authorize` (D31, S23c).
 *
 * A browser sends its cookies with a WebSocket request even if another site's page makes it, so
 * that page could act as the user. `origins: '*'` admits such pages, but removes the credentials.
 */
export function trustedHeaders(
  headers: Headers,
  host: string | undefined,
  origins: Origins | undefined,
): Headers {
  const trusted = new Headers(headers);
  const origin = headers.get('origin') ?? undefined;
  if (origins === '*' && !isOriginAllowed({ origin, host }, undefined)) {
    for (const name of ['cookie', 'authorization']) trusted.delete(name);
  }
  return trusted;
}

/** Whether a URL names this machine. */
export const isLoopback = (url: string): boolean => LOOPBACK.test(parseUrl(url)?.hostname ?? '');

/** Whether a URL names this machine or one on a private network, where peers need no STUN. */
export function isLocalNetwork(url: string): boolean {
  const hostname = parseUrl(url)?.hostname ?? '';
  return [LOOPBACK, PRIVATE_IPV4, PRIVATE_IPV6, PRIVATE_NAME].some((each) => each.test(hostname));
}

/** RFC 1918, link-local addresses, and 100.64.0.0/10, which Tailscale uses. */
const PRIVATE_IPV4 =
  /^(10\.\d+|192\.168|169\.254|172\.(1[6-9]|2\d|3[01])|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\.\d+\.\d+$/;
/** Unique local and link-local addresses. */
const PRIVATE_IPV6 = /^\[(f[cd][\da-f]{2}|fe[89ab][\da-f]):/;
/** Reserved suffixes, and names without a dot, as in Docker's networks. */
const PRIVATE_NAME = /^[\w-]+$|\.(local|internal|home\.arpa|test)\.?$/;
const LOOPBACK = /^((.+\.)?localhost\.?|127(\.\d+){3}|0\.0\.0\.0|\[::1?\])$/;
