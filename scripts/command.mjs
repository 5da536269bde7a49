import { spawn } from 'node:child_process';

const running = new Set();

/** How long to keep reading a program's output after it exits. */
const DRAIN_MS = 1_000;

/**
 * Runs a program in its own process group, without stdin, and waits for it to exit.
 *
 * The whole group is killed after `limitMs`, including any browser that a hung test started.
 * Never throws: a program that cannot be started yields exit code 127.
 *
 * @param {string} file
 * @param {string[]} args
 * @param {{ limitMs: number, cwd?: string, env?: Record<string, string | undefined>, quiet?: boolean, shell?: boolean }} options
 * @returns {Promise<{ code: number, output: string, timedOut: boolean }>} `output` is captured only if `quiet`.
 */
export function command(file, args, { limitMs, cwd, env, quiet = false, shell = false }) {
  const child = spawn(file, args, {
    cwd,
    env: { ...process.env, ...env },
    stdio: ['ignore', quiet ? 'pipe' : 'inherit', quiet ? 'pipe' : 'inherit'],
    detached: process.platform !== 'win32',
    shell,
  });
  running.add(child);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream?.on('data', (chunk) => {
      output += chunk;
    });
  }
  let timedOut = false;
  const limit = setTimeout(() => {
    timedOut = true;
    killGroup(child);
  }, limitMs);
  return new Promise((resolve) => {
    const end = (code) => {
      clearTimeout(limit);
      if (running.delete(child)) killGroup(child);
      resolve({ code, output, timedOut });
    };
    child.once('error', (error) => {
      output += String(error);
      end(127);
    });
    child.once('exit', (code, signal) => {
      const finish = () => end(code ?? (signal ? 128 : 1));
      // Output may still be buffered in the pipes.
      child.once('close', finish);
      // An orphaned grandchild could keep the pipes open forever.
      setTimeout(finish, DRAIN_MS).unref();
    });
  });
}

/** Kills any processes that remain in a child's process group. */
function killGroup(child) {
  if (child.pid === undefined) return;
  if (process.platform === 'win32') {
    if (child.exitCode === null) spawn('taskkill', ['/pid', String(child.pid), '/T', '/F']);
    return;
  }
  try {
    process.kill(-child.pid, 'SIGKILL');
  } catch (error) {
    // ESRCH means that the whole group has already exited.
    if (error.code !== 'ESRCH') throw error;
  }
}

/**
 * Kills all running commands on a termination signal. Returns a function that removes the handlers.
 */
export function forwardSignals() {
  const codes = { SIGINT: 130, SIGTERM: 143, SIGHUP: 129 };
  const end = (signal) => {
    for (const child of running) killGroup(child);
    process.exit(codes[signal]);
  };
  for (const signal of Object.keys(codes)) process.once(signal, end);
  return () => {
    for (const signal of Object.keys(codes)) process.off(signal, end);
  };
}
