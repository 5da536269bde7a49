import { chmodSync, statSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import { createRoomServer } from '../../src/node/index.ts';
import { createFolder } from '../server/site.ts';

const modeOf = (folder: string) => statSync(folder).mode & 0o777;

async function serve(directory: string): Promise<void> {
  const rooms = createRoomServer({ initial: {}, actions: {}, authorize: () => true, directory });
  await rooms.listen().finally(() => rooms.close());
}

test('D40d: only a folder that the server creates is made private', async (context) => {
  const existing = createFolder(context);
  chmodSync(existing, 0o750);
  await serve(existing);
  const created = path.join(existing, 'data', 'rooms');
  await serve(created);

  expect([existing, created].map(modeOf)).toEqual([0o750, 0o700]);
  expect(modeOf(path.dirname(created))).toBe(0o777 & ~process.umask());
});
