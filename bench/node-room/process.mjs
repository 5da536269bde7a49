import { fork } from 'node:child_process';
import { once } from 'node:events';

export const startServer = (env) => startProcess(new URL('server.mjs', import.meta.url), env);

/** Starts a script and waits for its first message, in which a server reports its `port`. */
export async function startProcess(script, env) {
  const child = fork(script, { env, execArgv: ['--expose-gc'] });
  // A child that is blocked would not notice that its parent has gone.
  const kill = () => child.kill('SIGKILL');
  process.once('exit', kill);
  const exited = once(child, 'exit').then(() => void process.off('exit', kill));
  async function nextMessage() {
    const received = await Promise.race([once(child, 'message'), exited]);
    if (!received) throw new Error(`${script} exited without answering.`);
    return received[0];
  }
  const { port } = await nextMessage();
  return {
    port,
    exited,
    ask(type) {
      // Sending fails only if the child has exited, which `nextMessage()` reports.
      child.send(type, () => undefined);
      return nextMessage();
    },
    signal: (name) => child.kill(name),
    end: (name = 'SIGKILL') => Promise.all([child.kill(name), exited]),
  };
}
