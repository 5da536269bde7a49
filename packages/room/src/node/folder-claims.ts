// How processes agree on who has a folder's lock (D40). A claim is an empty directory named
// `SCOPE.PID.UUID.claim`. No name is used twice, so a process that is late in removing an abandoned
// claim cannot remove its successor.
import { createHash, randomUUID } from 'node:crypto';
import { mkdir, readdir, readlink, rm, stat, utimes } from 'node:fs/promises';
import { hostname } from 'node:os';
import path from 'node:path';

/** Returns the path of a new claim that holds the lock, or `undefined` if there is another. */
export async function tryClaim(folder: string): Promise<string | undefined> {
  const scope = await pidScope();
  // Rooms are private, so other local accounts must not read them. An existing folder keeps its
  // mode, because it may be shared with a backup job, and so do the folders above it (D40d).
  await mkdir(path.dirname(folder), { recursive: true });
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const directory = path.join(folder, 'lock');
  await mkdir(directory, { recursive: true });

  for (const other of await listClaims(directory)) {
    const isAbandoned = hasExited(other, scope) || (await isStale(other));
    if (!isAbandoned) return undefined;
    await removeClaim(other);
  }

  // Each process looks after adding its claim, so of two that race, at least one sees the other.
  const claim = path.join(directory, `${scope}.${process.pid}.${randomUUID()}.claim`);
  await mkdir(claim);
  const claims = await listClaims(directory);
  if (claims.length === 1 && claims[0] === claim) return claim;

  await removeClaim(claim);
  return undefined;
}

/** Keeps a claim from becoming stale. Rejects with `ENOENT` if it has been removed. */
export function renewClaim(claim: string): Promise<void> {
  const now = new Date();
  return utimes(claim, now, now);
}

export function removeClaim(claim: string): Promise<void> {
  return rm(claim, { recursive: true, force: true });
}

/** Identifies the processes whose pids this one can check. Containers can share a hostname. */
async function pidScope(): Promise<string> {
  // Only Linux has PID namespaces.
  const namespace = await readlink('/proc/self/ns/pid').catch(() => '');
  return createHash('sha256').update(`${hostname()} ${namespace}`).digest('hex').slice(0, 16);
}

async function listClaims(directory: string): Promise<string[]> {
  const names = await readdir(directory);
  return names.filter((name) => name.endsWith('.claim')).map((name) => path.join(directory, name));
}

/** Whether a claim's process is known to be gone. A live pid proves nothing, as pids are reused. */
function hasExited(claim: string, ownScope: string): boolean {
  const [scope, pid] = path.basename(claim).split('.');
  if (scope !== ownScope) return false;

  try {
    // Signal 0 is not delivered. It only checks that the process exists.
    process.kill(Number(pid), 0);
    return false;
  } catch (error) {
    return Object(error).code === 'ESRCH';
  }
}

/** A time in the future is stale too, or setting the clock back would keep the folder locked. */
async function isStale(claim: string): Promise<boolean> {
  // With only one reading of the clock, a pause of this process would make a live claim look stale.
  const earliest = Date.now() - STALE_MS;
  try {
    const { mtimeMs } = await stat(claim);
    const latest = Date.now() + STALE_MS;
    return mtimeMs < earliest || mtimeMs > latest;
  } catch (error) {
    if (Object(error).code === 'ENOENT') return true;
    throw error;
  }
}

/** How long a claim outlasts a process that is paused, or that has died in another container. */
const STALE_MS = 4000;
export const RENEW_MS = STALE_MS / 4;
