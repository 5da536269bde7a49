import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

/** How long to keep reading a program's output after it exits. */
const DRAIN_MS = 1_000;
const hasProcessGroups = process.platform !== 'win32';

/**
 * Runs a program in its own process group, without stdin, and waits for it to exit.
 *
 * The whole group is killed when the program exits, after `limitMs`, and when this process ends.
 * Never throws: a program that cannot be started yields exit code 127.
 *
 * @param {string} file
 * @param {string[]} args
 * @param {object} [options]
 * @param {number} [options.limitMs] Omit it only if a person is waiting, and can interrupt.
 * @param {number} [options.maxSilenceMs] Also times out if no output is captured for this long.
 * @param {string} [options.cwd]
 * @param {Record<string, string | undefined>} [options.env]
 * @param {boolean} [options.shell] Runs it through a shell, without escaping the arguments.
 * @param {boolean} [options.quiet] Captures the output instead of printing it.
 * @param {(pid: number) => void} [options.onSpawn]
 * @param {(line: string) => void} [options.onLine] Receives each captured line.
 * @param {() => Promise<void>} [options.onTimeout] Runs after a timeout, while the program is still
 * alive.
 * @returns {Promise<{ code: number, output: string, timedOut: boolean }>}
 */
export function command(file, args, options = {}) {
  const { limitMs, maxSilenceMs, cwd, env, shell, quiet, onSpawn, onLine, onTimeout } = options;
  // With a shell, Node prints a deprecation warning for separate arguments.
  const child = spawn(shell ? [file, ...args].join(' ') : file, shell ? [] : args, {
    cwd,
    env: { ...process.env, ...env },
    stdio: ['ignore', quiet ? 'pipe' : 'inherit', quiet ? 'pipe' : 'inherit'],
    detached: hasProcessGroups,
    shell,
  });
  const killGroup = superviseGroup(child);
  if (child.pid !== undefined) onSpawn?.(child.pid);

  let output = '';
  for (const input of quiet ? [child.stdout, child.stderr] : []) {
    input.on('data', (chunk) => {
      output += chunk;
      silence?.refresh();
    });
    if (onLine) createInterface({ input }).on('line', onLine);
  }

  let timeout;
  const timeOut = () => {
    timeout ??= Promise.resolve(onTimeout?.()).finally(killGroup);
  };
  const limit = limitMs === undefined ? undefined : setTimeout(timeOut, limitMs);
  const silence = maxSilenceMs === undefined ? undefined : setTimeout(timeOut, maxSilenceMs);

  return new Promise((resolve) => {
    const end = async (code) => {
      clearTimeout(limit);
      clearTimeout(silence);
      await timeout;
      resolve({ code, output, timedOut: timeout !== undefined });
    };
    child.once('error', (error) => {
      output += String(error);
      end(127);
    });
    child.once('exit', (code, signal) => {
      const finish = () => end(code ?? (signal ? 128 : 1));
      // Output may still be buffered in the pipes.
      child.once('close', finish);
      // A grandchild in another group could keep the pipes open forever.
      setTimeout(finish, DRAIN_MS).unref();
    });
  });
}

/**
 * Kills a detached child's process group when the child exits, when this process ends, or when the
 * returned function is called.
 *
 * A signal for this process does not reach that group, and a handler cannot run after SIGKILL. The
 * group is therefore killed by a watchdog when its stdin closes, which happens however this process
 * ends.
 *
 * @param {import('node:child_process').ChildProcess} child
 */
export function superviseGroup(child) {
  const { pid } = child;
  if (pid === undefined) return () => undefined;
  if (!hasProcessGroups) {
    return () => {
      if (child.exitCode === null) spawn('taskkill', ['/pid', String(pid), '/T', '/F']);
    };
  }
  const watchdog = spawn('/bin/sh', ['-c', `read -r _; kill -s KILL -- -${pid}`], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  const kill = () => void watchdog.stdin.destroy();
  child.once('exit', kill);
  return kill;
}

/**
 * Turns a termination signal or a closed pipe into a normal exit, so that `exit` handlers can clean
 * up.
 */
export function exitOnSignal() {
  for (const [signal, code] of Object.entries({ SIGHUP: 129, SIGINT: 130, SIGTERM: 143 }))
    process.on(signal, () => process.exit(code));
  process.stdout.on('error', () => process.exit(141));
  if (!process.env['npm_lifecycle_event']) return;
  // npm passes a signal only to the shell that runs its script, which exits and leaves this process
  // behind.
  const shell = process.ppid;
  setInterval(() => process.ppid !== shell && process.exit(143), 500).unref();
}
