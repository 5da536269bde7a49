import { describe } from 'vitest';
import { setUpChromiumHomes } from './chromium.ts';
import { itStores, itSyncs } from './guarantees.ts';
import { SERVERS } from './home.ts';

const start = setUpChromiumHomes();

describe.each(SERVERS)('on %s', (kind) => itSyncs(() => start(kind)));
describe('on any server', () => itStores(start));
