import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { build } from 'esbuild';
import pg from 'pg';
import { test } from 'vitest';
import { startPostgres } from '../../../../test-support/brokers/postgres.mjs';
import { FOR_NODE } from '../node/process.ts';
import { createFolder, visitorsOf } from '../server/site.ts';

/** Two workers share one port, which the primary prints once both listen on it. */
const PROGRAM = `
  import cluster from 'node:cluster';
  import { createServer } from 'node:http';
  import { createRoomServer } from '@doyen/room/node';
  import pg from 'pg';

  if (cluster.isPrimary) {
    let count = 0;
    for (const worker of [cluster.fork(), cluster.fork()])
      worker.on('message', (port) => ++count === 2 && console.log(port));
  } else {
    const database = new pg.Pool({ connectionString: process.env.DATABASE_URL });
    const actions = { add: (list, item) => list.push(item) };
    const rooms = createRoomServer({ initial: [], actions, database, authorize: () => true });
    const server = createServer().listen(0, '127.0.0.1', () => process.send(server.address().port));
    rooms.attach(server);
  }`;

test("D42: the workers of Node's cluster module forward to each other, although they share a port", async (context) => {
  const postgres = await startPostgres();
  context.onTestFinished(() => postgres.close());
  const outfile = path.join(createFolder(context), 'cluster.mjs');
  const stdin = { contents: PROGRAM, resolveDir: import.meta.dirname };
  await build({ ...FOR_NODE, stdin, outfile });
  const env = { DATABASE_URL: await postgres.createDatabase() };
  const primary = spawn(process.execPath, [outfile], { env });
  // Workers exit when their primary has gone, and only then are its pipes closed.
  context.onTestFinished(async () => {
    if (primary.kill()) await once(primary, 'close');
  });
  const errors: string[] = [];
  createInterface(primary.stderr).on('line', (line) => errors.push(line));
  const [port] = await once(createInterface(primary.stdout), 'line');
  const site = visitorsOf(Number(port), context);
  for (const [index, user] of ['ann', 'bob', 'cat', 'dan'].entries())
    context.expect(await (await site.visit(user)).actions.add(user)).toBe(index + 1);
  // Without a port each, a request that is forwarded through the shared one can reach the wrong
  // worker.
  const { rows } = await query(env.DATABASE_URL, 'select distinct url from doyen.instances');
  context.expect([rows.length, errors]).toEqual([2, []]);
});

async function query(url: string, text: string) {
  const client = new pg.Client(url);
  await client.connect();
  return client.query(text).finally(() => client.end());
}
