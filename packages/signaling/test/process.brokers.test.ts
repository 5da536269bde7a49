import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { type AddressInfo, connect, createServer as createTcpServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { pipeline } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { startRedis } from '../../../test-support/brokers/redis.mjs';
import { type IceServer, roomIdOf } from '../src/index.ts';
import { connectSignaling } from '../src/internal.ts';
import { hasConverged } from './converged.ts';
import { until } from './once.ts';
import { parsePrometheus } from './prometheus.ts';
import { RawSocket } from './raw-socket.ts';

const ROOM = roomIdOf('process tests');
const sourceFolder = fileURLToPath(new URL('../src', import.meta.url));
const children: ChildProcess[] = [];
let scratch = '';
/** The path of the bundled command. */
let command = '';

beforeAll(async () => {
  scratch = await mkdtemp(path.join(tmpdir(), 'doyen-signaling-'));
  command = await bundleCommand();
});
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
});
afterAll(() => rm(scratch, { recursive: true }));

/** Bundles TypeScript for plain Node. The `missing` packages will fail to resolve. */
async function bundle(name: string, source: string, missing: string[] = []): Promise<string> {
  const outfile = path.join(scratch, `${name}.cjs`);
  await build({
    stdin: { contents: source, loader: 'ts', resolveDir: sourceFolder },
    bundle: true,
    alias: {
      '@doyen/signaling/node': path.join(sourceFolder, 'node/server.ts'),
      '@doyen/signaling': path.join(sourceFolder, 'index.ts'),
    },
    conditions: ['doyen-source'],
    // The command finds its package.json relative to this URL.
    define: { 'import.meta.url': JSON.stringify(new URL('../src/node/cli.ts', import.meta.url)) },
    external: missing,
    platform: 'node',
    format: 'cjs',
    outfile,
    logLevel: 'silent',
  });
  return outfile;
}

/** Bundles the command as if the `missing` packages were not installed. */
async function bundleCommand(missing: string[] = []): Promise<string> {
  return bundle(['cli', ...missing].join('-without-'), "require('./node/cli.ts');", missing);
}

/** Bundles the first example in a document. */
async function bundleExample(document: string): Promise<string> {
  const text = await readFile(path.join(sourceFolder, document), 'utf8');
  const example = /```js\n(.*?)```/s.exec(text)?.[1] ?? '';
  // A CommonJS bundle cannot use top-level await.
  const [, imports = '', body = ''] = /^((?:import [^\n]*\n)+)(.*)$/s.exec(example) ?? [];
  return bundle('example', `${imports}void (async () => {${body}})()`);
}

function run(file: string, env: Record<string, string> = {}, args: readonly string[] = []) {
  const child = spawn(process.execPath, [file, ...args], { env: { ...process.env, ...env } });
  children.push(child);
  let output = '';
  let wake: () => void = () => undefined;
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (data: Buffer) => {
      output += data.toString();
      wake();
    });
  const exited = new Promise<number | null>((resolve) => child.on('exit', resolve));
  const waitForOutput = async (pattern: RegExp): Promise<string> => {
    for (;;) {
      const match = pattern.exec(output);
      if (match) return match[1] ?? match[0];
      await new Promise<void>((resolve) => {
        wake = resolve;
      });
    }
  };
  return { child, exited, waitForOutput, output: () => output };
}

const LIMIT = { timeout: 20_000 };
/** For several processes on a busy machine. */
const BUSY = { timeout: 60_000 };

for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  test(`S16: the command prints its URL and exits cleanly on ${signal}`, LIMIT, async () => {
    const { child, exited, waitForOutput } = run(command, { PORT: '0', HOST: '127.0.0.1' });
    const url = await waitForOutput(/(ws:\S+)/);
    const raw = new RawSocket(`${url}/rooms/${ROOM}`);
    await raw.enter();
    child.kill(signal);
    expect(await raw.waitFor('draining')).toMatchObject({ spreadMs: 1_000 });
    expect(await raw.closed).toBe(1012);
    expect(await exited).toBe(0);
  });
}

test('S23: the command takes its origins from the environment', LIMIT, async () => {
  const { waitForOutput } = run(command, {
    PORT: '0',
    ORIGINS: 'https://a.example, https://b.example',
    STUN: 'none',
  });
  const url = `${await waitForOutput(/(ws:\S+)/)}/rooms/${ROOM}`;
  await new RawSocket(url, { headers: { origin: 'https://b.example' } }).enter();
  const outsider = new RawSocket(url, { headers: { origin: 'https://c.example' } });
  expect(await outsider.closed).toBe(1008);
});

test(
  'S26: the command serves metrics on a separate port and still exits cleanly',
  LIMIT,
  async () => {
    const { child, exited, waitForOutput } = run(command, { PORT: '0', METRICS_PORT: '0' });
    const port = await waitForOutput(/metrics on port (\d+) of 127\.0\.0\.1/);
    const url = await waitForOutput(/(ws:\S+)/);
    await new RawSocket(`${url}/rooms/${ROOM}`).enter();
    const answer = await fetch(`http://127.0.0.1:${port}/metrics`);
    expect(answer.headers.get('content-type')).toBe('text/plain; version=0.0.4');
    expect(parsePrometheus(await answer.text()).get('doyen_signaling_joins_total')).toBe(1);
    expect((await fetch(`http://127.0.0.1:${port}/healthz`)).status).toBe(404);
    expect((await fetch(`${url.replace('ws:', 'http:').replace('/v1', '/metrics')}`)).status).toBe(
      404,
    );
    child.kill('SIGTERM');
    expect(await exited).toBe(0);
  },
);

test.each([
  ['PORT', 'http', 'PORT must be 0 to 65535, got "http"'],
  ['METRICS_PORT', '-1', 'METRICS_PORT must be 0 to 65535, got "-1"'],
  [
    'ORIGINS',
    'capacitor://localhost,https://*.vercel.app',
    `createSignalingServer(): origins are exact, so "https://*.vercel.app" would match nothing. List each origin, or pass origins: '*' to createSignalingServer() and check the origin that authorize receives. With '*', authenticate by token, not by cookie.`,
  ],
  [
    'ORIGINS',
    'https://app.example/',
    `createSignalingServer(): origins[0] must be 'scheme://host[:port]' with no path or trailing slash, got "https://app.example/"`,
  ],
])(
  'S16: the command reports an invalid %s without waiting for Redis',
  async (name, value, message) => {
    const { exited, output } = run(command, { REDIS_URL: 'redis://127.0.0.1:1', [name]: value });
    expect(await exited).toBe(1);
    expect(output()).toBe(`doyen-signaling: ${message}\n`);
  },
  LIMIT.timeout,
);

test('S16: --port, --host and --origins override the environment', LIMIT, async () => {
  const env = { PORT: 'invalid', HOST: '192.0.2.1', ORIGINS: 'https://env.example' };
  const flags = [
    '--port',
    '0',
    '--host=localhost',
    '--stun=none',
    '--origins',
    'https://a.example,https://b.example',
  ];
  const { waitForOutput } = run(command, env, flags);
  const url = `${await waitForOutput(/(ws:\S+)/)}/rooms/${ROOM}`;
  expect(new URL(url).hostname).toBe('localhost');
  await new RawSocket(url, { headers: { origin: 'https://b.example' } }).enter();
  expect(await new RawSocket(url, { headers: { origin: env.ORIGINS } }).closed).toBe(1008);
});

test('S16: an invalid --port is reported by name', LIMIT, async () => {
  const { exited, output } = run(command, { PORT: '0' }, ['--port=65536']);
  expect(await exited).toBe(1);
  expect(output()).toBe('doyen-signaling: --port must be 0 to 65535, got "65536"\n');
});

test('S16: --version prints the package version and exits', LIMIT, async () => {
  const manifest = await readFile(path.join(sourceFolder, '../package.json'), 'utf8');
  const { exited, output } = run(command, {}, ['--version']);
  expect(await exited).toBe(0);
  expect(output()).toBe(`${JSON.parse(manifest).version}\n`);
});

test('S29: LOG=1 prints JSON lines', LIMIT, async () => {
  const { waitForOutput } = run(command, { PORT: '0', LOG: '1' });
  const { peer } = await new RawSocket(`${await waitForOutput(/(ws:\S+)/)}/rooms/${ROOM}`).enter();
  const { time, ...event } = JSON.parse(await waitForOutput(/^({.*})$/m));
  expect([Date.parse(time) > 0, event]).toEqual([true, { type: 'joined', peer }]);
});

test('S16: the command prints help, and exits with 2 on invalid arguments', LIMIT, async () => {
  const help = run(command, {}, ['--help']);
  expect(await help.exited).toBe(0);
  expect(help.output()).toMatch(
    /^Usage: doyen-signaling .*HOST.*PORT.*ORIGINS.*TRUST_PROXY.*REDIS_URL.*METRICS_PORT/s,
  );
  for (const wrong of ['--prot=80', '--port', '8787']) {
    const { exited, output } = run(command, { PORT: '0' }, [wrong]);
    expect(await exited).toBe(2);
    expect(output()).toMatch(/^doyen-signaling: .*(--prot|--port|8787).*Usage: /s);
  }
});

test(
  'S5, S13: commands with one REDIS_URL wait for Redis, and share their rooms',
  BUSY,
  async () => {
    const socket = path.join(scratch, 'redis.sock');
    const front = createTcpServer((client) => {
      pipeline(client, connect(socket), client, () => undefined);
    });
    await new Promise<void>((resolve) => front.listen(0, '127.0.0.1', resolve));
    const REDIS_URL = `redis://127.0.0.1:${(front.address() as AddressInfo).port}`;
    const commands = [1, 2].map(() => run(command, { PORT: '0', REDIS_URL }));
    await Promise.all(commands.map(({ waitForOutput }) => waitForOutput(/waiting for Redis: /)));
    expect(commands.map(({ output }) => output()).join()).not.toContain('ws:');
    const impatient = run(command, { REDIS_URL });
    await impatient.waitForOutput(/waiting for Redis: /);
    impatient.child.kill('SIGTERM');
    expect(await impatient.exited).toBe(0);
    const redis = await startRedis({ folder: scratch });
    const urls = await Promise.all(commands.map(({ waitForOutput }) => waitForOutput(/(ws:\S+)/)));
    const clients = urls.map((url) => connectSignaling({ url, room: ROOM, WebSocket }));
    await until(() => hasConverged(clients), 30_000);
    // A command that fails to start exits despite its open Redis connection.
    const PORT = new URL(urls[0] ?? '').port;
    expect(await run(command, { PORT, REDIS_URL }).exited).toBe(1);
    for (const client of clients) client.close();
    for (const { child } of commands) child.kill('SIGTERM');
    expect(await Promise.all(commands.map(({ exited }) => exited))).toEqual([0, 0]);
    await redis.kill();
    front.close();
  },
);

test('S16: the command explains REDIS_URL errors without printing the password', BUSY, async () => {
  for (const REDIS_URL of ['', 'http://user:secret@redis']) {
    const { exited, output } = run(command, { PORT: '0', REDIS_URL });
    expect(await exited).toBe(1);
    expect(output()).toBe(
      'doyen-signaling: REDIS_URL must look like redis://host:6379 or rediss://user:password@host:6379\n',
    );
  }
  const alone = await bundleCommand(['redis']);
  const { exited, output } = run(alone, { PORT: '0', REDIS_URL: 'redis://redis' });
  expect(await exited).toBe(1);
  expect(output()).toBe(
    'doyen-signaling: REDIS_URL requires the redis package. Run: npm install redis\n',
  );
});

test("S16: the Dockerfile's command passes its health check", LIMIT, async () => {
  const dockerfile = await readFile(path.join(sourceFolder, '../docker/Dockerfile'), 'utf8');
  const [, HOST = ''] = /^ENV HOST=(\S+)$/m.exec(dockerfile) ?? [];
  const [, checked = ''] = /^HEALTHCHECK CMD \[.*"(http:\S+)"\]$/m.exec(dockerfile) ?? [];
  const { port, pathname } = new URL(checked);
  // The exec form avoids a shell, which would not forward SIGTERM.
  expect(dockerfile).toMatch(/^CMD \["doyen-signaling"\]$/m);
  expect(await run(command, {}, ['--help']).waitForOutput(/--port .*\(default: (\d+)\)/)).toBe(
    port,
  );
  const free = await run(command, { HOST, PORT: '0' }).waitForOutput(/ws:\/\/0\.0\.0\.0:(\d+)/);
  expect((await fetch(`http://127.0.0.1:${free}${pathname}`)).status).toBe(200);
});

test('S22: neither a closed client nor a closed server keeps a process alive', LIMIT, async () => {
  const file = await bundle(
    'lifetime',
    `import { WebSocket } from 'ws';
     import { connectSignaling } from './internal.ts';
     import { createSignalingServer } from './node/server.ts';
     const server = createSignalingServer();
     server.listen().then(({ url }) => {
       const client = connectSignaling({ url, room: '${ROOM}', WebSocket });
       client.addEventListener('ready', async () => {
         client.close();
         await server.close();
         console.log('closed');
         // This fires only if something else keeps the process alive, as a leaked timer does for 10 s.
         setTimeout(() => process.exit(1), 5000).unref();
       });
     });`,
  );
  const { exited, waitForOutput } = run(file);
  await waitForOutput(/closed/);
  expect(await exited).toBe(0);
});

test('S31: the command rejects bad settings without repeating a credential', BUSY, async () => {
  const cases = [
    ['--turn=turn.example', '', /--turn needs the variable TURN_SECRET/],
    ['--turn=https://turn.example', 'hunter2', /--turn must be a host/],
    ['--turn=turn:ada:hunter2@turn.example', 'hunter2', /--turn must be a host/],
    ['--turn=turn.example:99999', 'hunter2', /--turn must be a host/],
    ['--turn=stun:turn.example', 'hunter2', /--turn must be a host/],
    ['--stun=stun://stun.example', '', /--stun must be a URL/],
    ['--origins=https://app.example', '', /is public.*Pass --stun or --turn.*--stun none/],
    ['--max-sockets-per-ip=0', '', /--max-sockets-per-ip must be 1 or more/],
  ] as const;
  for (const [flag, TURN_SECRET, message] of cases) {
    const { exited, output } = run(command, { PORT: '0', TURN_SECRET }, [flag]);
    expect(await exited, flag).toBe(1);
    expect(output()).toMatch(message);
    expect(output()).not.toContain('hunter2');
  }
});

test.each([
  [[], undefined],
  [['--stun', 'none'], []],
  [['--stun', 'stun:[::1]:3479'], ['stun:[::1]:3479']],
  [
    ['--turn', 't.example:80'],
    ['turn:t.example:80', 'turn:t.example:80?transport=tcp'],
  ],
  [
    ['--stun', 'stun:s', '--turn', 'turn:t,turns:t:443'],
    ['stun:s', 'turn:t', 'turns:t:443'],
  ],
])('S31: the command with %j sends %j, and warns of open TURN', async (args: string[], urls) => {
  const env = { PORT: '0', TURN_SECRET: 'hunter2', LOG: '1' };
  const { waitForOutput, output } = run(command, env, args);
  const ready = await new RawSocket(`${await waitForOutput(/(ws:\S+)/)}/rooms/${ROOM}`).enter();
  const servers = ready['iceServers'] as IceServer[] | undefined;
  expect(servers?.flatMap((server) => server.urls)).toEqual(urls);
  await waitForOutput(/"joined"/);
  expect(output().includes('warning: without authorize')).toBe(args.includes('--turn'));
  expect(output()).not.toMatch(/hunter2|[\w+/]{27}=/);
});

test.each([
  { args: [], count: 256, TRUST_PROXY: '', warnings: 1 },
  { args: ['--max-sockets-per-ip', '300'], count: 300, TRUST_PROXY: '1', warnings: 0 },
])(
  'S33: the command admits $count clients of one address, with $warnings warnings about the proxy',
  async ({ args, count, TRUST_PROXY, warnings }) => {
    const { waitForOutput, output } = run(command, { PORT: '0', TRUST_PROXY }, args);
    const url = await waitForOutput(/(ws:\S+)/);
    const headers = { 'x-forwarded-for': '192.0.2.1' };
    const open = (at: number) =>
      new RawSocket(`${url}/rooms/${roomIdOf(`${at % 10}`)}`, { headers });
    for (let at = 0; at < count; at += 1) await open(at).enter();
    expect(await open(0).closed).toBe(4429);
    expect(output().match(/TRUST_PROXY/g) ?? []).toHaveLength(warnings);
  },
);

test.each([
  ['the command', async () => command],
  ["the guide's server", () => bundleExample('../../../docs/guide/deployment.md')],
])('S33a: %s reports a proxy that sends no address, once', async (_name, bundleServer) => {
  const APP = 'https://app.example';
  const env = { APP, PORT: '0', TRUST_PROXY: '1', TURN: 'turn.example', TURN_SECRET: 'secret' };
  const { child, waitForOutput, output } = run(await bundleServer(), env);
  const url = `${await waitForOutput(/(ws:\S+)/)}/rooms/${ROOM}`;
  for (let at = 0; at < 3; at += 1) await new RawSocket(url).waitFor('welcome');

  await new Promise((resolve) => child.once('close', resolve).kill('SIGKILL'));
  expect(output().match(/address failed.*X-Forwarded-For/g)).toHaveLength(1);
});

test(
  'S23: the server in docs/guide/deployment.md checks tokens and rooms, and issues TURN credentials',
  LIMIT,
  async () => {
    // The token says how the application responds. A redirect leads to a valid session.
    const app = createServer(({ url, headers }, response) => {
      const token = url === '/session' ? headers.authorization?.slice('Bearer '.length) : 'good';
      if (token === 'hang') return;
      const bodies = {
        html: '<!doctype html>',
        empty: '{}',
        bob: '{"user":"bob","clusters":["mail-bob"]}',
      };
      const body = bodies[token as 'html'] ?? '{"user":"ada","clusters":["mail-ada"]}';
      response.writeHead(Number(token) || 200, { location: '/login' }).end(body);
    });
    await new Promise<void>((resolve) => app.listen(0, '127.0.0.1', resolve));
    const APP = `http://127.0.0.1:${(app.address() as AddressInfo).port}`;
    const file = await bundleExample('../../../docs/guide/deployment.md');
    const TURN = 'turn:turn.example';
    const { child, exited, waitForOutput } = run(file, {
      APP,
      PORT: '0',
      TURN,
      TURN_SECRET: 'secret',
    });
    const url = `${await waitForOutput(/(ws:\S+)/)}/rooms/${roomIdOf('mail-ada')}`;
    const headers = { origin: APP, 'x-forwarded-for': '192.0.2.1' };
    const { iceServers } = await new RawSocket(url, { headers }).enter({ token: 'good' });
    const credential = expect.stringMatching(/^[\w+/]{27}=$/);
    expect(iceServers).toEqual([{ urls: [TURN], username: expect.any(String), credential }]);
    const tokens = ['bob', '401', '403', '302', 'html', 'empty', '500', 'hang'];
    const closeCodes = tokens.map(async (token, at) => {
      const outsider = new RawSocket(url, {
        headers: { ...headers, 'x-forwarded-for': `192.0.2.1${at}` },
      });
      await outsider.waitFor('welcome');
      outsider.send({ type: 'hello', token });
      const code = await outsider.closed;
      expect(outsider.received.map(({ type }) => type)).not.toContain('ready');
      return code;
    });
    expect(await Promise.all(closeCodes)).toEqual([4401, 4401, 4401, 1013, 1013, 1013, 1013, 1013]);
    child.kill('SIGTERM');
    expect(await exited).toBe(0);
    app.closeAllConnections();
    app.close();
  },
);
