// Moves the boards from files to PostgreSQL. If it is interrupted, run it again.
import { readFile, rename } from 'node:fs/promises';
import path from 'node:path';
import { importRooms } from '@doyen/room/node';
import pg from 'pg';
import type { Listing } from '../definition.ts';
import { DATA_DIR, DATABASE_URL } from './config.ts';
import { listInPostgres } from './list.ts';

if (!DATABASE_URL) throw new Error('Set DATABASE_URL to the database that should get the boards.');
const database = new pg.Pool({ connectionString: DATABASE_URL, connectionTimeoutMillis: 5000 });
const directory = path.join(DATA_DIR, 'rooms');

const { copied, existing, damaged } = await importRooms({ directory, database });
console.log(JSON.stringify({ copied: copied.length, existing, damaged }));
if (damaged.length > 0) throw new Error('Restore the damaged rooms, and then import again.');

// The list is the app's own data, so Doyen does not move it.
const list = await listInPostgres(database);
const boards: Listing[] = JSON.parse(await readFile(path.join(DATA_DIR, 'boards.json'), 'utf8'));
for (const board of boards) {
  if (!(await list.find(board.id))) await list.insert(board);
}

// Move the files aside, or running the import again would bring back boards that were deleted
// since.
await rename(directory, `${directory}-imported`);
await database.end();
