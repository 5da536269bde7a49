// Several processes share one database, behind a round-robin load balancer.
import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { roomIdOf } from '@doyen/core/websocket';
import type { Plugin } from 'esbuild';
import pg from 'pg';
import { afterAll, type TestContext, test, vi } from 'vitest';
import { startPostgres } from '../../../../test-support/brokers/postgres.mjs';
import { startBalancer } from '../../../../test-support/network/balancer.mjs';
import { createRoomServer } from '../../src/node/index.ts';
import { prepareProgram } from '../node/process.ts';
import { takeTickets } from '../node/tickets.ts';
import { knock, ONLY_MARKER, SOON, visitorsOf } from '../server/site.ts';

const ROOM = roomIdOf('list');
const WITHOUT_CHECK: Plugin = {
  name: 'without-check',
  setup: (build) =>
    build.onLoad({ filter: /owned-room\.ts$/ }, async ({ path }) => {
      const source = await readFile(path, 'utf8');
      const contents = source.replace('and claim = $2 for share', 'and length($2) > 0');
      return { contents, loader: 'ts' };
    }),
};
const [startProgram, startMutant, shared] = await Promise.all([
  prepareProgram(),
  prepareProgram([WITHOUT_CHECK]),
  startPostgres(),
]);
afterAll(() => shared.close());

async function setUp(context: TestContext, { postgres = shared, program = startProgram } = {}) {
  const DATABASE_URL = await postgres.createDatabase();
  const balancer = await startBalancer();
  context.onTestFinished(() => balancer.close());
  async function start(vars = {}) {
    const server = await program(0, { ...vars, DATABASE_URL });
    context.onTestFinished(async () => void (await server.kill()));
    balancer.backends.push(server.port);
    return {
      ...server,
      ...visitorsOf(server.port, context),
      ask: (command: string, value?: unknown) => server.ask(command, ROOM, value),
      unlist: () => balancer.backends.splice(balancer.backends.indexOf(server.port), 1),
    };
  }
  async function sql(text: string) {
    const client = new pg.Client(DATABASE_URL);
    await client.connect();
    return (await client.query(text).finally(() => client.end())).rows;
  }
  async function ownerAmong<Server extends { port: number }>(servers: readonly Server[]) {
    const [{ url }] = await sql(
      'select url from doyen.claims join doyen.instances on id = instance',
    );
    return servers.find(({ port }) => url.endsWith(`:${port}/rooms`)) as Server;
  }
  /** Returns a server in this process. */
  function create(options: object) {
    const database = new pg.Pool({ connectionString: DATABASE_URL });
    const room = { initial: {}, actions: {}, authorize: () => true };
    const rooms = createRoomServer({ ...room, database, ...options });
    context.onTestFinished(() => rooms.close().then(() => database.end()));
    return Object.assign(rooms, { database });
  }
  return { start, create, sql, ownerAmong, site: visitorsOf(balancer.port, context) };
}

test('D42: an overlapping deploy loses no call, and no device carries on alone', async (context) => {
  const { start, site, sql } = await setUp(context);
  const old = await Promise.all([start(), start()]);
  const tickets = await takeTickets(site, context);
  const statuses = new Set<string>();
  for (const room of tickets.rooms) room.subscribe(() => statuses.add(room.status));
  const fresh = [];
  for (const server of old) {
    fresh.push(await start());
    server.unlist();
    await server.stop();
    await tickets.progress();
  }
  context.expect(statuses).not.toContain('provisional');
  await tickets.check();
  await Promise.all(fresh.map((server) => server.stop()));
  context
    .expect(await sql('select room from doyen.claims union select id from doyen.instances'))
    .toEqual([]);
});

test.concurrent('D41: a kill -9 of the owner loses no call', async (context) => {
  const { start, site, ownerAmong } = await setUp(context);
  const servers = await Promise.all([start(), start(), start()]);
  const tickets = await takeTickets(site, context);
  await (await ownerAmong(servers)).kill();
  await tickets.check();
});

test.concurrent('D41, D32: a frozen owner that resumes confirms and reports nothing of its own', async (context) => {
  const { expect } = context;
  const { start, site, ownerAmong } = await setUp(context);
  const servers = await Promise.all([start(), start()]);
  const tickets = await takeTickets(site, context);
  const owner = await ownerAmong(servers);
  // Calls of onChange are a second apart, so right after one, the next is still waiting to start.
  const { length } = await owner.ask('changes');
  await expect.poll(() => owner.ask('changes'), { ...SOON, interval: 10 }).not.toHaveLength(length);
  owner.unlist();
  owner.freeze();
  await tickets.progress();
  const resumedAt = Date.now();
  owner.resume();
  await tickets.check();
  const calls: { startedAt: number }[] = await owner.ask('changes');
  expect(calls.filter(({ startedAt }) => startedAt >= resumedAt)).toEqual([]);
});

test.concurrent('D42: a socket that is forwarded to a frozen owner does not hang', async (context) => {
  const { start } = await setUp(context);
  const [owner, other] = await Promise.all([start(), start()]);
  await (await owner.visit('ann')).actions.add('ann');
  owner.freeze();
  context.expect((await other.visit('bob')).value).toEqual(['ann']);
});

test.concurrent.for(['crashes', 'refuses writes'])(
  'D42: while the database %s, nothing is confirmed, and then the room recovers',
  async (fault, context) => {
    const { expect } = context;
    const postgres = await startPostgres();
    context.onTestFinished(() => postgres.close());
    const { start, site, sql } = await setUp(context, { postgres });
    const servers = await Promise.all([start(), start()]);
    const tickets = await takeTickets(site, context);
    const setReadOnly = async (value: string) => {
      await sql(`alter system set default_transaction_read_only = ${value}`);
      await sql('select pg_reload_conf()');
    };
    await (fault === 'crashes' ? postgres.crash() : setReadOnly('on'));
    const statuses = () => tickets.rooms.map(({ status }) => status);
    await expect.poll(statuses, SOON).toEqual(['provisional', 'provisional', 'provisional']);
    const { length } = tickets.confirmed;
    await sleep(2000);
    expect(tickets.confirmed).toHaveLength(length);
    const errors = (await Promise.all(servers.map((server) => server.ask('errors')))).flat();
    expect(errors.join()).toMatch(fault === 'crashes' ? /connect/ : /read-only/);
    expect(errors.length).toBeLessThan(50);
    await (fault === 'crashes' ? postgres.start() : setReadOnly('off'));
    await tickets.check();
  },
);

test.concurrent.for([
  { name: 'with the check, the old owner gives up', program: startProgram, isSafe: true },
  { name: 'without the check, both confirm calls', program: startMutant, isSafe: false },
])(
  'D41: two instances believe that they have the room: $name',
  async ({ program, isSafe }, context) => {
    const { expect } = context;
    const { start, sql } = await setUp(context, { program });
    const [first, second] = await Promise.all([start(), start()]);
    const ann = await first.visit('ann');
    await ann.actions.add('first');
    await first.ask('fakeRenewals');
    const leases = `select from doyen.claims join doyen.instances on id = instance where expires_at > now()`;
    await expect.poll(() => sql(leases), SOON).toEqual([]);
    const bob = await second.visit('bob');
    await bob.actions.add('bob', { final: true });
    await ann.actions.add('ann', { final: true });
    // Bob sees Ann's call only if it has run on his instance, which now owns the room.
    await expect.poll(() => bob.value.includes('ann') || !isSafe, SOON).toBe(true);
    await sleep(1000);
    const hasGivenUp = (await first.ask('errors')).includes('storage-failed');
    expect([hasGivenUp, bob.value.includes('ann')]).toEqual([isSafe, isSafe]);
  },
);

test.concurrent('D42: a release that has failed does not lock the room', async (context) => {
  const { expect } = context;
  const { start, sql } = await setUp(context);
  const [first, second] = await Promise.all([start(), start()]);
  await first.visit('cat', { cluster: 'keeps the lease' });
  const ann = await first.visit('ann');
  await ann.actions.add('ann');
  await sql(`create function refuse() returns trigger language plpgsql as $$ begin raise 'Refused'; end $$;
    create trigger refuse before delete on doyen.claims for each row execute function refuse()`);
  await ann.node.leave();
  await expect.poll(() => first.ask('errors'), SOON).toContain('Refused');
  expect((await second.visit('bob')).value).toEqual(['ann']);
});

test.concurrent('D43: a release that has failed is repeated, so that another instance can delete the room', async (context) => {
  const { start, sql } = await setUp(context);
  const [first, second] = await Promise.all([start(), start()]);
  await first.visit('cat', { cluster: 'keeps the lease' });
  await sql(`insert into doyen.claims select '${ROOM}', instance, 'left behind' from doyen.claims`);
  context.expect(await second.ask('delete')).toBe(null);
});

test.concurrent('D43: neither a script without a port nor a server with another path holds up a removal', async (context) => {
  const { start, create } = await setUp(context);
  const web = await start();
  const [script, chats] = [create({}), create({ path: '/chats' })];
  const { url } = await chats.listen();
  await web.visit('bob', { server: url, cluster: 'chat', initial: {} as never });
  const eve = await web.visit('eve');
  // This keeps the script's lease alive.
  const job = setInterval(() => script.deleteRoom(roomIdOf('old')).catch(() => undefined), 500);
  context.onTestFinished(() => clearInterval(job));
  await script.deleteRoom(roomIdOf('old'));
  context.expect(await web.ask('remove', 'eve')).toBe(null);
  await context.expect(eve.actions.add('late')).rejects.toMatchObject({ code: 'removed' });
});

test.concurrent('D42, D31: the owner authorizes a forwarded visitor as it arrived', async (context) => {
  const { expect } = context;
  const { start } = await setUp(context);
  const [owner, other] = await Promise.all([start(), start()]);
  await owner.visit('ann');
  const headers = { cookie: 'id=1', host: 'app.example' };
  const from = (origin: string) =>
    knock(other, { token: 'anyone' }, { origin, headers, address: '192.0.2.7' });
  expect((await from('http://localhost:1')).answer).toBe(4403);
  expect((await from('https://app.example')).answer).toBe('greeted');
  const request = (await owner.ask('requests')).at(-1);
  expect(request).toMatchObject({ address: '192.0.2.7', headers });
  expect([Object.keys(request.headers).join(), await other.ask('requests')]).toEqual([
    expect.not.stringContaining('doyen'),
    [],
  ]);
  // A forged header does not replace the forwarding instance's own.
  const purpose = encodeURIComponent(JSON.stringify({ type: 'vacate' }));
  const forged = await knock(other, { token: 'anyone' }, { headers: { 'doyen-purpose': purpose } });
  expect(forged.answer).toBe('greeted');
});

test.concurrent('D42: a failure to forward names instanceUrl', async (context) => {
  const { start } = await setUp(context);
  const other = await start();
  // The owner publishes a URL that leads to the other instance itself. The same happens when every
  // machine publishes its loopback address.
  const owner = await start({ INSTANCE_URL: `ws://${other.host}` });
  await owner.visit('ann');
  await context.expect(other.intrude([])).rejects.toThrow('503');
  await context.expect.poll(async () => String(await other.ask('errors'))).toContain('instanceUrl');
});

test.concurrent.for([
  { fate: 'stop', title: 'shuts down is not reported', isReported: false },
  { fate: 'kill', title: 'crashes is reported', isReported: true },
  { fate: 'freeze', title: 'hangs until its lease has expired is reported', isReported: true },
] as const)(
  'D42a: an owner that is located and then $title',
  async ({ fate, isReported }, context) => {
    const { expect } = context;
    const { start, create, sql } = await setUp(context);
    const owner = await start();
    await owner.visit('ann');
    const onError = vi.fn();
    const rooms = create({ onError });
    const { port } = await rooms.listen();

    // Hold back the answer to the first lookup until it is out of date.
    const query = rooms.database.query.bind(rooms.database);
    const spy = vi.spyOn(rooms.database, 'query').mockImplementation(async (config) => {
      const result = await query(config);
      if (!Object(config).text.includes('select room, id, url')) return result;

      spy.mockRestore();
      await owner[fate]();
      const lease = fate === 'freeze' ? '0 s' : '1 min';
      await sql(`update doyen.instances set expires_at = now() + interval '${lease}'`);
      return result;
    });

    await expect(visitorsOf(port, context).intrude([])).rejects.toThrow('503');
    const report = expect.stringContaining(`Could not reach the instance at http://${owner.host}`);
    expect(onError.mock.calls.map(([error]) => error.message)).toEqual(isReported ? [report] : []);
  },
);

test.concurrent('D43: any instance removes members and deletes a room', async (context) => {
  const { expect } = context;
  const { start } = await setUp(context);
  const [owner, other] = await Promise.all([start(), start()]);
  const pending = await owner.intrude([JSON.stringify({ v: 1, cluster: 'list', token: 'hang' })]);
  await expect.poll(() => owner.ask('requests'), SOON).toHaveLength(1);
  expect([await other.ask('remove', 'nobody'), await pending.code]).toEqual([null, 4419]);
  const [ann, eve] = [await owner.visit('ann'), await other.visit('eve')];
  await other.ask('remove', 'eve');
  await expect(eve.actions.add('late')).rejects.toMatchObject({ code: 'removed' });
  await ann.actions.add('gone');
  expect(await other.ask('delete')).toBe(null);
  await expect(ann.actions.add('late')).rejects.toMatchObject({ code: 'removed' });
  expect(await other.ask('stored')).toBe(ONLY_MARKER);
  await expect(owner.visit('bob')).rejects.toMatchObject({ code: 'removed' });
});

test.concurrent('D43: a removal outlasts a frozen owner, which then authorizes everyone again', async (context) => {
  const { expect } = context;
  const { start } = await setUp(context);
  const [owner, other] = await Promise.all([start(), start()]);
  const { code } = await knock(owner, { token: 'eve', user: 'eve' });
  owner.freeze();
  expect(await other.ask('remove', 'eve')).toBe(null);
  owner.resume();
  expect([1013, 4410]).toContain(await code);
});

test.concurrent('D47, D23: tables that vanish are created again only by a new process, and devices refill them', async (context) => {
  const { expect } = context;
  const { start, sql } = await setUp(context);
  const server = await start();
  const ann = await server.visit('ann');
  await ann.actions.add('kept');
  await sql('drop schema doyen cascade');
  await ann.actions.add('after');
  expect(await sql("select from pg_namespace where nspname = 'doyen'")).toEqual([]);
  expect(String(await server.ask('errors'))).toContain('Restore them, or restart');
  const bob = await (await start()).visit('bob');
  await expect.poll(() => bob.value, SOON).toEqual(['kept', 'after']);
});

test.concurrent('D47, D48a: a server whose database is down at first is healthy, and gets its tables later', async (context) => {
  const { expect } = context;
  const postgres = await startPostgres();
  context.onTestFinished(() => postgres.close());
  const { start } = await setUp(context, { postgres });
  await postgres.crash();
  const server = await start();
  for (let count = 0; count < 20; count++)
    await expect(server.intrude([], { name: `room${count}` })).rejects.toThrow('503');
  const reports: object[] = await server.ask('reports');
  expect(reports.length).toBeLessThan(5);
  expect(reports.at(-1)).toEqual({ message: expect.stringContaining('connect') });
  expect(await (await fetch(`http://${server.host}/healthz`)).json()).toEqual({ status: 'ok' });
  await postgres.start();
  expect(await (await server.visit('ann')).actions.add('first', { final: true })).toBe(1);
});

test.concurrent("D48, D48a, D6: another instance counts its forwarded socket, reads the room, and waits for the owner's onChange", async (context) => {
  const { expect } = context;
  const { start } = await setUp(context);
  const [owner, other] = await Promise.all([start(), start()]);
  await owner.ask('setChangeMode', 'slow');
  await owner.visit('ann');
  await (await other.visit('bob')).actions.add('bob', { final: true });
  expect(await other.ask('read')).toEqual({ value: ['bob'], version: 0 });
  expect([await owner.ask('stats'), await other.ask('stats')]).toEqual([
    { rooms: 1, sockets: 2, forwarded: 0 },
    { rooms: 0, sockets: 0, forwarded: 1 },
  ]);
  await expect.poll(() => owner.ask('changes'), SOON).toHaveLength(1);
  await other.ask('delete');
  expect((await owner.ask('changes'))[0]).toHaveProperty('endedAt');
  await expect.poll(() => other.ask('stats'), SOON).toEqual({ rooms: 0, sockets: 0, forwarded: 0 });
});
