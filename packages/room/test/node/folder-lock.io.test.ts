import { fork, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import path from 'node:path';
import { build } from 'esbuild';
import { afterEach, expect, type TestContext, test, vi } from 'vitest';
import { tryClaim } from '../../src/node/folder-claims.ts';
import { FolderLock } from '../../src/node/folder-lock.ts';
import { createFolder, SOON } from '../server/site.ts';
import { FOR_NODE } from './process.ts';

const DEAD_PID = spawnSync(process.execPath, ['--version']).pid;
const OFTEN = { ...SOON, interval: 20 };
const { stat, utimes } = fs.promises;

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/** Spies on a function of a built-in module, also for code that has imported it by name. */
function spyOn(module: object, name: string) {
  const spy = vi.spyOn(module as Record<string, (...args: never[]) => unknown>, name);
  syncBuiltinESMExports();
  return spy;
}

function claimsIn(folder: string): string[] {
  return fs.readdirSync(path.join(folder, 'lock')).map((name) => path.join(folder, 'lock', name));
}

function setAge(claim: string, ageMs: number): void {
  const time = new Date(Date.now() - ageMs);
  fs.utimesSync(claim, time, time);
}

/** Returns a folder with a claim that nobody renews. */
async function claimedFolder(context: TestContext, { pid = process.pid, ageMs = 0 } = {}) {
  const folder = createFolder(context);
  const own = String(await tryClaim(folder));
  const claim = own.replace(`.${process.pid}.`, `.${pid}.`);
  fs.renameSync(own, claim);
  setAge(claim, ageMs);
  return folder;
}

async function hold(context: TestContext) {
  const folder = createFolder(context);
  const onError = vi.fn();
  const user = { operation: 'createRoomServer()', isClosing: () => false, onError } as const;
  const lock = new FolderLock(folder, user);
  context.onTestFinished(() => lock.release());
  await lock.acquire();
  return { folder, lock, onError, claim: String(claimsIn(folder)[0]) };
}

test('D40: of four processes that race for a stale lock, exactly one gets it', async (context) => {
  const outfile = path.join(createFolder(context), 'contender.mjs');
  const entryPoints = [path.join(import.meta.dirname, 'lock-contender.js')];
  await build({ ...FOR_NODE, entryPoints, outfile });
  const folders = await Promise.all(
    Array.from({ length: 60 }, () => claimedFolder(context, { ageMs: 60_000 })),
  );

  const won: string[] = [];
  let idle = 0;
  const children = Array.from({ length: 4 }, () => fork(outfile, { execArgv: [] }));
  for (const child of children) {
    const exited = once(child, 'exit');
    context.onTestFinished(async () => void (await (child.kill() && exited)));
    child.on('message', ({ type, folder }: { type: string; folder: string }) => {
      if (type === 'won') won.push(folder);
      else idle += 1;
    });
  }
  await expect.poll(() => idle, OFTEN).toBe(4);

  idle = 0;
  for (const child of children) child.send({ type: 'compete', folders });
  await expect.poll(() => new Set(won).size, OFTEN).toBe(folders.length);
  for (const child of children) child.send({ type: 'give-up' });
  await expect.poll(() => idle, OFTEN).toBe(4);

  expect(won).toHaveLength(folders.length);
  for (const folder of folders) expect(claimsIn(folder)).toHaveLength(1);
});

test.for([
  { which: 'is 3.9 s old is kept', ageMs: 3900, isTaken: false },
  { which: 'is 4.1 s old is taken, although its pid is alive', ageMs: 4100, isTaken: true },
  { which: 'is 3.9 s ahead is kept', ageMs: -3900, isTaken: false },
  { which: 'is 4.1 s ahead is taken', ageMs: -4100, isTaken: true },
  { which: 'is new is taken if its process has exited', pid: DEAD_PID, isTaken: true },
])('D40b: a claim that $which', async ({ which, isTaken, ...claim }, context) => {
  const now = Date.now();
  vi.spyOn(Date, 'now').mockReturnValue(now);
  const folder = await claimedFolder(context, claim);

  expect(Boolean(await tryClaim(folder))).toBe(isTaken);
  expect(claimsIn(folder)).toHaveLength(1);
});

test.for([
  { where: 'host', move: () => spyOn(os, 'hostname').mockReturnValue('elsewhere') },
  { where: 'container', move: () => spyOn(fs.promises, 'readlink').mockResolvedValue('pid:[1]') },
])('D40b: a missing pid means nothing to another $where', async ({ move }, context) => {
  const folder = await claimedFolder(context, { pid: DEAD_PID });
  move();
  expect(await tryClaim(folder)).toBeUndefined();
});

test('D40b: a process that is paused while it checks a live claim leaves it alone', async (context) => {
  const folder = await claimedFolder(context);
  const later = Date.now() + 60_000;
  spyOn(fs.promises, 'stat').mockImplementationOnce((claim) =>
    stat(claim).finally(() => vi.spyOn(Date, 'now').mockReturnValue(later)),
  );

  expect([await tryClaim(folder), Date.now()]).toEqual([undefined, later]);
});

test('D40: a process that is late in removing a stale claim spares its successor', async (context) => {
  const folder = await claimedFolder(context, { ageMs: 60_000 });
  let successor: string | undefined;
  spyOn(fs.promises, 'stat').mockImplementationOnce(async (claim) => {
    const stale = await stat(claim);
    successor = await tryClaim(folder);
    return stale;
  });

  expect(await tryClaim(folder)).toBeUndefined();
  expect(claimsIn(folder)).toEqual([successor]);
});

test("D40c: a loss is final, is reported once, and leaves the successor's claim alone", async (context) => {
  const { folder, lock, claim, onError } = await hold(context);
  fs.rmdirSync(claim);
  const successor = await tryClaim(folder);

  await Promise.allSettled([lock.verify(), lock.verify()]);
  expect(claimsIn(folder)).toEqual([successor]);

  // Restoring a backup could bring the claim back.
  fs.mkdirSync(claim);
  await expect(lock.verify()).rejects.toThrow(`has lost its lock on ${folder}`);

  await lock.release();
  expect(claimsIn(folder)).toEqual([successor]);
  expect(onError).toHaveBeenCalledOnce();
});

test('D40c: an idle holder renews its claim again after a disk error', async (context) => {
  const { claim, onError } = await hold(context);
  const error = Object.assign(new Error('Disk error'), { code: 'EIO' });
  spyOn(fs.promises, 'utimes').mockRejectedValueOnce(error);
  setAge(claim, 60_000);

  await expect.poll(() => Date.now() - fs.statSync(claim).mtimeMs, OFTEN).toBeLessThan(4000);
  expect(onError).not.toHaveBeenCalled();
});

test('D40c: a renewal that is in flight at close() is not a loss', async (context) => {
  const { folder, lock, onError } = await hold(context);
  spyOn(fs.promises, 'utimes').mockImplementationOnce(async (claim, atime, mtime) => {
    await lock.release();
    await utimes(claim, atime, mtime);
  });

  await expect(lock.verify()).rejects.toThrow('does not hold the lock');
  expect([claimsIn(folder), onError.mock.calls]).toEqual([[], []]);
});
