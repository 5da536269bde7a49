import { formatValue, hasMethods } from '../base/validation.ts';

/**
 * Wraps a server's `address` option. If that throws or finds no address, the returned function
 * reports it, and falls back to the address that the platform has seen (D35a, S33a).
 */
export function addressReader<Request>(
  option: ((request: Request) => unknown) | undefined,
  onError: (error: unknown) => void,
): (request: Request, seen: string) => string {
  let nextReportAt = 0;

  return (request, seen) => {
    try {
      return option ? checkAddress(option(request)) : seen;
    } catch (error) {
      // Behind a misconfigured proxy, every request fails in this way, which would flood the log.
      if (performance.now() >= nextReportAt) {
        nextReportAt = performance.now() + REPORT_INTERVAL_MS;
        onError(error);
      }
      return seen;
    }
  };
}

/**
 * Normalizes an address for rate limiting. IPv6 addresses are reduced to their /64 prefix, which
 * one user typically controls. IPv4-mapped addresses become IPv4, and any port is removed.
 */
export function addressKey(address: string): string {
  const text = address.replace(/^\[|[%\]].*$/g, '');
  const [, ipv4] = /(?:^|:)(\d+\.\d+\.\d+\.\d+)(?::\d+)?$/.exec(text) ?? [];
  if (ipv4 !== undefined) return ipv4;
  if (!text.includes(':')) return text;
  const [head = '', tail] = text.split('::', 2);
  const groups = head === '' ? [] : head.split(':');
  const tailGroups = tail === undefined || tail === '' ? [] : tail.split(':');
  while (tail !== undefined && groups.length + tailGroups.length < 8) groups.push('0');
  return `${[...groups, ...tailGroups].slice(0, 4).join(':')}::/64`;
}

function checkAddress(given: unknown): string {
  if (hasMethods(given, 'then')) {
    // An unhandled rejection would end the process.
    Promise.resolve(given).catch(() => undefined);
    throw new TypeError(
      "address() returned a promise, so the socket's address is used. Return the client's address synchronously.",
    );
  }

  const address = typeof given === 'string' ? given.trim() : '';
  // `String()` turns a missing header into one of these words.
  if (address && address !== 'undefined' && address !== 'null') return address;

  throw new Error(
    `Expected a client's address, got ${formatValue(given)}, so its socket's address is used. Behind a proxy, all such clients share one set of limits. Make your proxy set the header that this server reads, usually X-Forwarded-For, and connect only through the proxy.`,
  );
}

const REPORT_INTERVAL_MS = 60_000;
