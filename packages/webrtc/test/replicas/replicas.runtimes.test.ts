// Runs the guides' code in one process each of Node, Deno and Bun.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { createSignalingServer } from '@doyen/signaling/node';
import { build } from 'esbuild';
import { type TestContext, test } from 'vitest';
import { superviseGroup } from '../../../../test-support/programs/command.mjs';
import { freePort } from '../../../../test-support/programs/free-port.mjs';
import { root } from '../../../../test-support/programs/workspace.mjs';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { createSecret } from '../../src/index.ts';

const BINARIES = path.join(root, 'test-support/node_modules/.bin');
const COMMANDS = {
  node: [process.execPath],
  deno: [path.join(BINARIES, 'deno'), 'run', '--allow-all', '--no-lock'],
  bun: [path.join(BINARIES, 'bun'), 'run'],
} as const;
type Runtime = keyof typeof COMMANDS;
const RUNTIMES = Object.keys(COMMANDS) as Runtime[];
const GUIDE = 'docs/guide/edge-workers.md';
const WITHIN = { timeout: 30_000 };

const JOB = `
  const report = (type) => console.log(JSON.stringify({ type, at: Date.now(), pid: process.pid, members: node.members.filter(({ status }) => status === 'alive').length }));
  setInterval(() => report('status'), 100);
  async function checkMail({ sleep }) {
    report('start');
    await sleep(600_000).finally(() => report('stop'));
  }
  function reportRefusals(transport) {
    const start = transport.start.bind(transport);
    transport.start = (handler, options) => {
      const hint = handler.hint.bind(handler);
      handler.hint = (key, kind) => {
        if (kind === 'refused') console.log(JSON.stringify({ type: kind }));
        hint(key, kind);
      };
      start(handler, options);
    };
  }`;

function overWebSockets(runtime: Runtime): string {
  const code = readSnippet(GUIDE, 'PEERS').replace(
    /^const transport .*/m,
    '$& reportRefusals(transport);',
  );
  if (runtime === 'node') return code;
  const server = readSnippet(GUIDE, runtime === 'deno' ? 'Deno.serve' : 'Bun.serve');
  return code.replace(/^import .*'ws';/m, '').replace(/^new WebSocketServer.*/m, server);
}

const PROGRAMS = {
  'websocket()': overWebSockets,
  'websocket() and quorum()': (runtime: Runtime) => `
    import { quorum } from '@doyen/core';
    import { fileStore } from '@doyen/core/store';
    const voter = { id: '${runtime}', store: fileStore('${runtime}.vote'), election: quorum({ voters: ${JSON.stringify(RUNTIMES)} }) };
    ${overWebSockets(runtime).replace('join({', 'join({ ...voter,')}`,
  'webrtc()': () => `
    const signaling = process.env.SIGNALING;
    ${readSnippet('docs/guide/devices.md', 'node-datachannel/polyfill')}
    await node.leadership.lead(checkMail);`,
};

/** A TCP proxy in front of one replica. While it is stopped, it refuses connections. */
async function startProxy(target: number) {
  const port = await freePort();
  const sockets = new Set<Socket>();
  const server = createServer((near) => {
    const far = connect(target, '127.0.0.1');
    sockets.add(near).add(far);
    // An error at either end closes both, which is all that a proxy does about it.
    pipeline(near, far, near, () => undefined);
  });
  const start = () => once(server.listen(port, '127.0.0.1'), 'listening');
  const stop = (): void => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  await start();
  return { port, start, stop };
}

async function deploy(
  program: (runtime: Runtime) => string,
  { onTestFinished }: TestContext,
  { hasProxies = false } = {},
) {
  const cwd = mkdtempSync(path.join(tmpdir(), 'doyen-replicas-'));
  const dependencies = { ws: '*', 'node-datachannel': '*' };
  writeFileSync(path.join(cwd, 'package.json'), JSON.stringify({ dependencies }));
  symlinkSync(path.join(root, 'node_modules'), path.join(cwd, 'node_modules'), 'junction');
  const signaling = createSignalingServer();
  onTestFinished(() => signaling.close().then(() => rmSync(cwd, { recursive: true })));
  const ports = await Promise.all(RUNTIMES.map(freePort));
  const proxies = hasProxies ? await Promise.all(ports.map(startProxy)) : [];
  for (const proxy of proxies) onTestFinished(proxy.stop);
  const shared = {
    ...process.env,
    DENO_NO_UPDATE_CHECK: '1',
    SECRET: createSecret(),
    PEERS: ports.map((port, index) => `ws://127.0.0.1:${proxies[index]?.port ?? port}`).join(),
    SIGNALING: (await signaling.listen({ port: 0 })).url,
  };
  for (const runtime of RUNTIMES) {
    await build({
      stdin: { contents: JOB + program(runtime), resolveDir: import.meta.dirname },
      outfile: path.join(cwd, `${runtime}.mjs`),
      ...{ bundle: true, format: 'esm', platform: 'node', conditions: ['doyen-source'] },
      external: Object.keys(dependencies),
    });
  }
  const runs: { runtime: Runtime; from: number; to: number }[] = [];
  const sawRefusal = new Set<Runtime>();
  const replicas = {} as Record<Runtime, { child: ChildProcess; pid?: number; members?: number }>;
  const endRun = (runtime: Runtime, at: number) => {
    for (const run of runs) if (run.runtime === runtime) run.to = Math.min(run.to, at);
  };
  function start(runtime: Runtime): void {
    const [command, ...args] = COMMANDS[runtime];
    const env = { ...shared, PORT: String(ports[RUNTIMES.indexOf(runtime)]) };
    const child = spawn(command, [...args, `${runtime}.mjs`], {
      cwd,
      env,
      detached: true,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const kill = superviseGroup(child);
    const closed = once(child, 'close');
    // The kill is asynchronous, and a voter that is still running would write to the folder that is
    // deleted next.
    onTestFinished(async () => {
      kill();
      await closed;
    });
    replicas[runtime] = { child };
    createInterface(child.stdout).on('line', (line) => {
      const { type, at, ...status } = JSON.parse(line);
      Object.assign(replicas[runtime], status);
      if (type === 'start') runs.push({ runtime, from: at, to: Infinity });
      if (type === 'refused') sawRefusal.add(runtime);
      if (type === 'stop') endRun(runtime, at);
    });
  }
  async function stop(runtime: Runtime, signal: string): Promise<void> {
    const { child, pid = NaN } = replicas[runtime];
    process.kill(pid, signal);
    if (signal === 'SIGKILL') endRun(runtime, Date.now());
    await once(child, 'close');
  }
  return {
    runs,
    sawRefusal,
    proxies,
    start,
    stop,
    sizes: () => RUNTIMES.map((runtime) => replicas[runtime]?.members),
  };
}

test.concurrent.for(Object.entries(PROGRAMS))(
  'W7, W8: with %s, a job survives crashes and a rolling deploy without overlap',
  { timeout: 180_000 },
  async ([name, program], context) => {
    const { expect } = context;
    const { runs, sawRefusal, start, stop, sizes } = await deploy(program, context);
    const running = () => runs.filter(({ to }) => to === Infinity);
    const settle = () =>
      expect.poll(() => [running().length, ...sizes()], WITHIN).toEqual([1, 3, 3, 3]);
    async function replace(runtime: Runtime, signal: string): Promise<void> {
      await stop(runtime, signal);
      await expect.poll(running, WITHIN).toHaveLength(1);
      start(runtime);
      await settle();
    }
    RUNTIMES.forEach(start);
    await settle();
    for (let round = 0; round < 3; round++)
      await replace(running()[0]?.runtime as Runtime, 'SIGKILL');
    // PM2 stops a Node process with SIGINT.
    for (const runtime of RUNTIMES)
      await replace(runtime, runtime === 'node' ? 'SIGINT' : 'SIGTERM');
    const gaps = runs.slice(1).map(({ from }, index) => from - (runs[index]?.to ?? NaN));
    expect(gaps.length).toBeGreaterThanOrEqual(4);
    expect(Math.min(...gaps)).toBeGreaterThanOrEqual(0);
    // Each runtime words a refused redial differently. One that missed it would wait 4 s (W8h).
    if (name === 'websocket()') expect([...sawRefusal].sort()).toEqual(RUNTIMES.toSorted());
  },
);

test('M17e: two replicas keep one job while their proxies restart', async (context) => {
  const { expect } = context;
  const { runs, proxies, start, sizes } = await deploy(overWebSockets, context, {
    hasProxies: true,
  });
  const untilLinked = () => expect.poll(sizes, WITHIN).toEqual([2, undefined, 2]);
  start('bun');
  await expect.poll(() => runs, WITHIN).toHaveLength(1);
  start('node');
  await untilLinked();
  for (const proxy of proxies) proxy.stop();
  await sleep(2000);
  for (const proxy of proxies) await proxy.start();
  // The longest delay before a redial.
  await sleep(2000);
  await untilLinked();
  expect(runs).toMatchObject([{ runtime: 'bun', to: Infinity }]);
}, 120_000);
