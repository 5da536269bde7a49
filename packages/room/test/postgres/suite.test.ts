// The part of a room server's tests that depends on its storage. Node runs the others in a folder.

import { afterAll, describe } from 'vitest';
import { startPostgres } from '../../../../test-support/brokers/postgres.mjs';
import { REPEAT } from '../../../../test-support/repeats.ts';
import { prepareProgram } from '../node/process.ts';
import { emptyRoomTests } from '../server/empty-rooms.ts';
import { endingAccessTests } from '../server/ending-access.ts';
import { fullRoomTest } from '../server/load.ts';
import { startSite } from '../server/site.ts';
import { storageTests } from '../server/storage.ts';
import { instanceRestTests } from './rest.ts';

const [start, postgres] = await Promise.all([prepareProgram(), startPostgres()]);
afterAll(() => postgres.close());

async function platform() {
  const DATABASE_URL = await postgres.createDatabase();
  return (port: number, vars: Record<string, string>) => start(port, { ...vars, DATABASE_URL });
}

describe('a room on Node, in PostgreSQL', () => {
  describe('that has rested', { concurrent: true, timeout: 180_000 }, () => {
    instanceRestTests(platform);
  });
  storageTests((context) => startSite(platform, context));
  endingAccessTests((context) => startSite(platform, context));
  fullRoomTest((context) => startSite(platform, context));
  describe('that is empty', REPEAT, () =>
    emptyRoomTests((context) => startSite(platform, context)),
  );
});
