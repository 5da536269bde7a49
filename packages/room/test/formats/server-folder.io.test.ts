import { transform } from 'esbuild';
import { expect, it } from 'vitest';
import { restoreFolder } from '../../../../test-support/formats/restore.ts';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { EXPORTED, expectListedAndRead, expectRoomsIntact, listen, startServer } from './visits.ts';

const restoreServer = async () =>
  startServer({ directory: await restoreFolder('0.1/server-folder') });

it('lists, reads and serves the rooms in a folder of 0.1', async () => {
  const rooms = await restoreServer();
  await expectListedAndRead(rooms);
  await expectRoomsIntact(await listen(rooms), '0.1/server-folder-visitor');
});

it("exports the same lines as 0.1, with the guide's code", async () => {
  const snippet = readSnippet('docs/guide/room-operations.md', 'function exportRooms');
  const { code } = await transform(snippet.replace(/^import .*|^export /gm, ''), { loader: 'ts' });
  const exportRooms = new Function('rooms', `${code}; return exportRooms;`)(await restoreServer());

  const lines: string[] = [];
  await exportRooms((line: string) => lines.push(line));
  expect(lines.sort()).toEqual(EXPORTED.map((room) => `${JSON.stringify(room)}\n`).sort());
});
