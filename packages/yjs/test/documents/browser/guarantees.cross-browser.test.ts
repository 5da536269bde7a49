import { describe } from 'vitest';
import * as firefox from '../../../../../test-support/browsers/firefox.ts';
import * as webkit from '../../../../../test-support/browsers/webkit.ts';
import { REPEAT } from '../../../../../test-support/repeats.ts';
import { itStores, itSyncs } from './guarantees.ts';
import { setUpHomes } from './home.ts';

// Chromium runs these stories on every server, so each of the others gets one.
const BROWSERS = [
  { name: 'Firefox', launch: firefox.launch, kind: 'hocuspocus' },
  { name: 'WebKit', launch: webkit.launch, kind: 'y-websocket' },
] as const;

describe.runIf(process.platform === 'linux').each(BROWSERS)('$name', ({ launch, kind }) => {
  const start = setUpHomes(launch);
  // Browsers differ in how they store, and not in how a provider syncs.
  describe('syncs', REPEAT, () => itSyncs(() => start(kind)));
  itStores(() => start(kind));
});
