import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { onTestFinished } from 'vitest';
import type { startPostgres } from '../brokers/postgres.mjs';
import { samples } from './samples.ts';

/** Returns an empty folder, which is deleted after the test. */
export async function emptyFolder(): Promise<string> {
  const folder = await mkdtemp(path.join(tmpdir(), 'doyen-formats-'));
  onTestFinished(() => rm(folder, { recursive: true, maxRetries: 5 }));
  return folder;
}

/** Returns a new folder with the files of a sample. */
export async function restoreFolder(name: string): Promise<string> {
  const folder = await emptyFolder();
  for (const [file, content] of samples<[string, string | Uint8Array]>(name)) {
    await mkdir(path.dirname(path.join(folder, file)), { recursive: true });
    await writeFile(path.join(folder, file), content);
  }
  return folder;
}

/** Returns the URL of a new database with the tables and rows of a dump. */
export async function restoreDatabase(
  postgres: Awaited<ReturnType<typeof startPostgres>>,
  name: string,
): Promise<string> {
  const url = await postgres.createDatabase();
  const dump = await readFile(new URL(`${name}.sql`, import.meta.url), 'utf8');
  await postgres.run('psql', ['--no-psqlrc', '--set=ON_ERROR_STOP=1', url], dump);
  return url;
}
