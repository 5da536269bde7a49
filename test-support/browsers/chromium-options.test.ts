import { expect, test } from 'vitest';
import { chromiumOptions, PUBLIC_STUN_HOST } from './chromium-options.mjs';

test.each([
  [[], ''],
  [['--host-resolver-rules=MAP a.test 127.0.0.2'], 'MAP a.test 127.0.0.2, '],
])('Chromium resolves the public STUN host to loopback with the flags %j', (flags, before) => {
  const { args } = chromiumOptions(...flags);
  expect(args.filter((flag) => flag.includes('host-resolver'))).toEqual([
    `--host-resolver-rules=${before}MAP ${PUBLIC_STUN_HOST} 127.0.0.1`,
  ]);
});
