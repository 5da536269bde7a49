// @ts-check
// Runs in an application that has installed Doyen from a git URL, so it can import only built-ins.
// npm links the packages before they are built, and caches empty manifests for them in
// node_modules/.package-lock.json. `npx @doyen/signaling` would then miss the installed package, and
// ask the registry for it. npm ignores that cache if a package's folder is newer, but it writes the
// cache after this script, so the folder gets a date in the future.
import { utimesSync } from 'node:fs';
import path from 'node:path';

/** Longer than the rest of an installation can take. */
const AHEAD_MS = 3_600_000;

const root = path.join(import.meta.dirname, '../..');
const isDependency = path.basename(path.dirname(root)) === 'node_modules';
if (isDependency) utimesSync(root, new Date(), new Date(Date.now() + AHEAD_MS));
