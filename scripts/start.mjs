// `npm start` installs dependencies, builds the demo and serves it. With `-- --dev`, it serves the
// sources and reloads on changes.
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { command } from '../test-support/programs/command.mjs';
import {
  compile,
  DEMO_PROJECTS,
  install,
  nodeProblem,
  root,
  tool,
} from '../test-support/programs/workspace.mjs';

const PORT = 5173;

async function main() {
  const problem = nodeProblem() ?? portProblem();
  if (problem) return fail(problem);
  if (!(await install(...DEMO_PROJECTS))) return fail('The dependencies could not be installed.');
  const dev = process.argv.includes('--dev');
  if (!(await build({ dev }))) return fail('The demo could not be built.');
  await serve({ dev });
}

/** The servers always need a build. The page needs one only outside dev mode. */
async function build({ dev }) {
  console.log('Building…');
  if (!(await compile('room', 'yjs', 'react'))) return false;
  if (dev) return true;

  // On a slow machine, the bundler warns about its own timing.
  const args = [tool('vite', 'vite'), 'build', 'demo', '--logLevel', 'error'];
  return (await command(process.execPath, args, { cwd: root })).code === 0;
}

async function serve({ dev }) {
  // Imported lazily, because its dependencies may have just been installed.
  const file = path.join(root, 'demo/server.mjs');
  const { startDemo } = await import(pathToFileURL(file).href);
  const demo = await startDemo({ port: Number(process.env.PORT || PORT), dev });
  stopOnSignal(demo);
  console.log(`\nDoyen\n`);
  for (const url of demo.local) console.log(`  this machine    ${url}`);
  for (const url of demo.network) console.log(`  your network    ${url}`);
  console.log('\nOpen it and crash the leader: its socket moves to another tab.');
  console.log('More pages show an election, a job, a board, a game, an editor and a database.');
  console.log('Ctrl-C stops the server.\n');
}

function stopOnSignal(demo) {
  // A signal is the normal way to stop, even if another handler exits first.
  process.exitCode = 0;
  let closing;
  for (const signal of ['SIGINT', 'SIGTERM']) {
    // npm forwards Ctrl-C a second time, which would kill a process that no longer listens.
    process.on(signal, async () => {
      closing ??= demo.close();
      await closing;
      process.exit(0);
    });
  }
}

function portProblem() {
  const { PORT: text } = process.env;
  const isPort = !text || (/^\d{1,5}$/.test(text) && Number(text) < 65_536);
  return isPort ? undefined : `PORT must be a number from 0 to 65535, got "${text}".`;
}

function fail(problem) {
  console.error(problem);
  process.exitCode = 1;
}

await main();
