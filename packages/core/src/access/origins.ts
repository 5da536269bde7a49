import { checkValue, parseUrl, type Rule } from '../base/validation.ts';

/**
 * The exact origins that may connect, or `'*'` for any. This only restricts browsers, since other
 * clients can omit the `Origin` header.
 */
export type Origins = readonly string[] | '*';

const ORIGIN: Rule = {
  expected: "'https://host[:port]' with no path or trailing slash",
  isMet: (text) => typeof text === 'string' && parseUrl(text)?.origin === text,
};

/** The rule for the option. {@link checkOrigins} checks each entry. */
export const ORIGINS: Rule = {
  type: 'string',
  expected: "'*' or an array of 'https://host[:port]'",
  isMet: (value) => value === '*' || Array.isArray(value),
};

/** @throws TypeError naming the first entry that is not an origin. */
export function checkOrigins(origins: Origins | undefined, operation: string): void {
  if (origins === undefined || origins === '*') return;
  for (const [index, origin] of origins.entries())
    checkValue(`origins[${index}]`, origin, ORIGIN, operation);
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

/** Whether a URL names this machine. */
export const isLoopback = (url: string): boolean => LOOPBACK.test(parseUrl(url)?.hostname ?? '');

const LOOPBACK = /^((.+\.)?localhost\.?|127(\.\d+){3}|0\.0\.0\.0|\[::1?\])$/;
