import { readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../../test-support/programs/workspace.mjs';

/** The libraries under test, keyed by the page's `contender` parameter. */
export const CONTENDERS = {
  locks: { label: 'bare `navigator.locks`' },
  'locks-heartbeat': { label: '`navigator.locks`, 3 s heartbeat timeout' },
  doyen: { label: 'Doyen' },
  'broadcast-channel': { label: `broadcast-channel ${versionOf('broadcast-channel')}` },
  'tab-election': { label: `tab-election ${versionOf('tab-election')}` },
};

/** Returns the installed version of a benchmark dependency. */
export function versionOf(name) {
  const file = path.join(root, 'bench/node_modules', name, 'package.json');
  return JSON.parse(readFileSync(file, 'utf8')).version;
}
