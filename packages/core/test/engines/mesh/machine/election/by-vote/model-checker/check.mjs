// Runs the bounded model checker on the voter state machine:
//   npm run model-check [-- --voters 3 --epochs 3 --versions 3 --fence --loss --open-writes]
//   npm run model-check -- --without votesOnce       prints the counterexample for a disabled rule
// Without arguments, it reproduces RESULT.txt, which takes several minutes.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build } from 'esbuild';

const folder = mkdtempSync(path.join(tmpdir(), 'doyen-check-'));
process.once('exit', () => rmSync(folder, { recursive: true, force: true }));

const outfile = path.join(folder, 'check.mjs');
const entry = fileURLToPath(new URL('check.ts', import.meta.url));
await build({ entryPoints: [entry], outfile, bundle: true, format: 'esm', platform: 'node' });
await import(pathToFileURL(outfile).href);
