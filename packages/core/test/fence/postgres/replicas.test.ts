// Runs the fencing guide's PostgreSQL example in three processes.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { build } from 'esbuild';
import pg from 'pg';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';
import { startPostgres } from '../../../../../test-support/brokers/postgres.mjs';
import { superviseGroup } from '../../../../../test-support/programs/command.mjs';
import { readSnippet } from '../../../../../test-support/snippet.mjs';

const postgres = await startPostgres();
afterAll(() => postgres.close());
const connectionString = await postgres.createDatabase();

const SOON = { timeout: 60_000, interval: 200 };

const PROGRAM = `
  import { once } from 'node:events';
  import { setTimeout as sleep } from 'node:timers/promises';
  import { websocket } from '@doyen/core/websocket';
  import { WebSocket, WebSocketServer } from 'ws';

  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  process.send('ws://127.0.0.1:' + server.address().port);
  const created = once(process, 'message').then(([url]) =>
    websocket({ url, secret: 'none', WebSocket }),
  );
  server.on('connection', async (socket) => {
    socket.pause();
    (await created).accept(socket);
    socket.resume();
  });
  const transport = await created;
  const nextReport = (signal) => sleep(50, process.pid, { signal });

  ${readSnippet('docs/guide/quorums-and-fencing.md', 'postgresFence')}

  // Label each row with its token's epoch, and freeze if the test has asked for that. A replica that
  // resumes repeats its write with the old token, and reports both errors.
  const admit = fence.admit.bind(fence);
  fence.open = (token) => admit(token, () => undefined);
  fence.admit = async (token, effect) => {
    let hasFrozen = false;
    const write = () => admit(token, async (client) => {
      await client.query('SET LOCAL test.epoch = ' + token.epoch);
      await effect(client);
      if ((await pool.query('DELETE FROM freeze_requests')).rowCount === 0) return;
      hasFrozen = true;
      process.kill(process.pid, 'SIGSTOP');
    });

    return write().catch(async (error) => {
      if (hasFrozen) process.send([error.message, await write().catch(({ code }) => code)]);
      throw error;
    });
  };`;

test('X5c, X5d: epochs never decrease, and the job resumes after a freeze, a kill and a database restart', async () => {
  await sql(`
    CREATE TABLE reports (id serial, body text, epoch bigint DEFAULT current_setting('test.epoch')::bigint);
    CREATE TABLE freeze_requests ()`);
  const replicas = await startReplicas();
  await nextWriter();

  // Whichever replica leads takes the request, and freezes inside its transaction.
  await sql('INSERT INTO freeze_requests DEFAULT VALUES');
  await expect.poll(() => sql('SELECT FROM freeze_requests'), SOON).toEqual([]);
  await nextWriter();

  const report = Promise.race(replicas.map((replica) => once(replica, 'message')));
  for (const replica of replicas) replica.kill('SIGCONT');
  const [errors] = await report;
  expect(errors).toEqual([expect.stringContaining('idle for 5 s'), 'fenced']);

  const killed = await nextWriter();
  process.kill(killed, 'SIGKILL');
  await expect.poll(nextWriter, SOON).not.toBe(killed);

  await postgres.crash();
  await postgres.start();
  await nextWriter();

  const rows = await sql('SELECT epoch FROM reports ORDER BY id');
  const epochs = rows.map(({ epoch }) => Number(epoch));
  expect(epochs).toEqual([...epochs].sort((a, b) => a - b));
  expect(new Set(epochs).size).toBeGreaterThanOrEqual(3);
  const survivors = replicas.filter(({ pid }) => pid !== killed);
  expect(survivors.map(({ exitCode }) => exitCode)).toEqual([null, null]);
}, 180_000);

async function startReplicas() {
  const { outputFiles } = await build({
    stdin: { contents: PROGRAM, resolveDir: import.meta.dirname },
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    conditions: ['doyen-source'],
    external: ['pg', 'ws'],
  });

  const replicas = Array.from({ length: 3 }, () => {
    const replica = spawn(process.execPath, ['--input-type=module'], {
      cwd: import.meta.dirname,
      env: { ...process.env, DATABASE_URL: connectionString },
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore', 'ipc'],
    });
    onTestFinished(superviseGroup(replica));
    replica.stdin?.end(outputFiles[0]?.text);
    return replica;
  });

  const messages = await Promise.all(replicas.map((replica) => once(replica, 'message')));
  for (const replica of replicas) replica.send(messages.map(([url]) => url));
  return replicas;
}

/** Waits for a new report, and returns the ID of the process that wrote it. */
async function nextWriter(): Promise<number> {
  const [{ last }] = await sql('SELECT coalesce(max(id), 0) AS last FROM reports');
  const readNewer = async () => (await sql(`SELECT body FROM reports WHERE id > ${last}`))[0];
  return Number((await vi.waitUntil(readNewer, SOON)).body);
}

async function sql(text: string) {
  const client = new pg.Client({ connectionString });
  await client.connect();
  return (await client.query(text).finally(() => client.end())).rows;
}
