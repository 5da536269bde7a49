// Runs one benchmark for run.mjs in a separate process, so each starts with a clean heap.
import { exitOnSignal } from '../test-support/programs/command.mjs';

const [part, options] = process.argv.slice(2);
exitOnSignal();
const { run } = await import(`./${part}.mjs`);
await run(JSON.parse(options));
