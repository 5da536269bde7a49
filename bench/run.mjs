// `npm run bench -- [PART…] [--smoke]`: prints results as Markdown. See bench/README.md.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import os from 'node:os';
import { fileURLToPath } from 'node:url';
import { exitOnSignal } from '../test-support/programs/command.mjs';
import { compile, install, root } from '../test-support/programs/workspace.mjs';

const PARTS = [
  'sizes',
  'mesh',
  'connect',
  'failover',
  'needless',
  'crowd',
  'server',
  'node-room',
  'quiet',
  'deploys',
  'boards',
  'stalls',
  'replicas',
  'presence',
  'tabs',
  'yjs',
  'documents',
  'takeover',
  'jobs',
  'calls',
  'shared',
  'idle',
  'idle-room',
  'pglite',
  'streams',
  'replicated',
  'signaling',
  'growth',
];
/** These wait for minutes and then pass or fail, so they run only when they are named. */
const LONG_CHECKS = ['hidden-room', 'quiet-object'];

async function main() {
  const args = process.argv.slice(2);
  const isSmoke = args.includes('--smoke');
  const isFull = args.includes('--full');
  const isSmall = args.includes('--small');
  const chosen = args.filter((arg) => !arg.startsWith('--'));
  const known = [...PARTS, ...LONG_CHECKS];
  const unknown = chosen.find((part) => !known.includes(part));
  if (unknown) throw new RangeError(`Unknown benchmark "${unknown}". Use ${known.join(', ')}.`);
  await build();
  printMachine(args);
  for (const part of chosen.length > 0 ? chosen : PARTS) {
    console.log(`\n## ${part}\n`);
    await run(part, { isSmoke, isFull, isSmall });
  }
}

async function run(part, options) {
  const script = fileURLToPath(new URL('part.mjs', import.meta.url));
  const args = [script, part, JSON.stringify(options)];
  const child = spawn(process.execPath, args, { stdio: 'inherit' });
  const stop = () => child.kill();
  process.once('exit', stop);
  const [code] = await once(child, 'exit');
  process.off('exit', stop);
  if (code !== 0) throw new Error(`The part ${part} failed.`);
}

/** Benchmarks measure the built packages, which is what users run. */
async function build() {
  if (!(await install())) throw new Error('The dependencies could not be installed.');
  if (!(await compile('room', 'yjs', 'react'))) throw new Error('The packages do not compile.');
}

function printMachine(args) {
  const cpu = os.cpus();
  const memoryGib = Math.round(os.totalmem() / 2 ** 30);
  console.log(`- command: \`npm run bench${args.length > 0 ? ` -- ${args.join(' ')}` : ''}\``);
  console.log(`- commit: ${commit()}`);
  console.log(`- machine: ${cpu.length} × ${cpu[0]?.model.trim()}, ${memoryGib} GiB`);
  console.log(`- system: ${systemName()}, Node ${process.versions.node}`);
  console.log(`- load before: ${os.loadavg()[0]?.toFixed(2)}`);
}

function commit() {
  try {
    return execFileSync('git', ['describe', '--always', '--dirty'], { cwd: root })
      .toString()
      .trim();
  } catch (error) {
    return `unknown (${error.code ?? 'no repository'})`;
  }
}

function systemName() {
  if (process.platform !== 'linux') return `${os.type()} ${os.release()}`;
  const name = /PRETTY_NAME="(.*)"/.exec(readFileSync('/etc/os-release', 'utf8'))?.[1];
  return `${name ?? 'Linux'}, kernel ${os.release()}`;
}

exitOnSignal();
await main();
