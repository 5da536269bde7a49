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
