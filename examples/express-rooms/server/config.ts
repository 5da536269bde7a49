import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

const { env } = process;

export const HOST = env['HOST'] ?? '127.0.0.1';
export const PORT = Number(env['PORT'] ?? 3000);
export const TRUST_PROXY = env['TRUST_PROXY'] === '1';
export const DATABASE_URL = env['DATABASE_URL'];
export const DATA_DIR = path.resolve(env['DATA_DIR'] || developmentFolder());
/** Signs the cookies and the backend's token, so every instance needs the same one. */
export const SECRET = env['SECRET'] || developmentSecret();

/** Inside the app's own folder, which most hosts replace at every deploy. */
function developmentFolder(): string {
  if (env['NODE_ENV'] === 'production' && !DATABASE_URL) {
    throw new Error('Set DATABASE_URL, or set DATA_DIR to a folder that survives deploys.');
  }
  return path.join(import.meta.dirname, '../.data');
}

/** Kept in a file, so that logins survive a restart. */
function developmentSecret(): string {
  if (env['NODE_ENV'] === 'production') throw new Error('Set SECRET to a long random string.');
  const file = path.join(DATA_DIR, 'secret');
  mkdirSync(DATA_DIR, { recursive: true });
  if (!existsSync(file)) writeFileSync(file, randomBytes(32).toString('hex'), { mode: 0o600 });
  return readFileSync(file, 'utf8');
}
