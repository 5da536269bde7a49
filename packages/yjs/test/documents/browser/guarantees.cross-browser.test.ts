import { describe } from 'vitest';
import * as firefox from '../../../../../test-support/browsers/firefox.ts';
import * as webkit from '../../../../../test-support/browsers/webkit.ts';
import { itStores, itSyncs } from './guarantees.ts';
import { setUpHomes } from './home.ts';

// Chromium runs these stories on every server, so each of the others gets one.
const BROWSERS = [
  { name: 'Firefox', launch: firefox.launch, kind: 'hocuspocus' },
  { name: 'WebKit', launch: webkit.launch, kind: 'y-websocket' },
] as const;

describe.runIf(process.platform === 'linux').each(BROWSERS)('$name', ({ launch, kind }) => {
  const start = setUpHomes(launch);
  itSyncs(() => start(kind));
  itStores(() => start(kind));
});
