import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { describe, expect, it } from 'vitest';
import { service } from '../../../src/features/service/index.ts';
import { state } from '../../../src/features/service/state.ts';
import { DoyenError } from '../../../src/index.ts';
import { ENGINES, settle, simulateService, watch } from './simulated-service.ts';

describe.each(ENGINES)('errors over the %s engine', (engine) => {
  /** What a follower catches when a method throws this value. */
  function caught(thrown: unknown): Promise<unknown> {
    const { sim, db } = simulateService(engine, () => ({ fail: () => Promise.reject(thrown) }));
    return settle(sim, db('n2').fail());
  }

  /** The error of a call with these arguments to a method that returns `result`. */
  async function errorOf(args: unknown[], result?: unknown): Promise<string> {
    const { sim, db } = simulateService(engine, () => ({ save: () => result }));
    return String(await settle(sim, db('n2').save(...(args as []))));
  }

  it('L4: an error keeps its built-in class, name, stack, cause and own fields', async () => {
    class HttpError extends TypeError {
      override name = 'HttpError';
      status = 409;
      retry = () => undefined;
      self = this;
    }
    const thrown = new HttpError('refused', {
      cause: Object.assign(new RangeError('inner'), { code: 7 }),
    });
    const error = (await caught(thrown)) as Error;
    expect(error).toBeInstanceOf(TypeError);
    expect(error).toMatchObject({
      name: 'HttpError',
      message: 'refused',
      status: 409,
      stack: thrown.stack,
    });
    expect(error).not.toHaveProperty('retry');
    expect(error.cause).toBeInstanceOf(RangeError);
    expect(error.cause).toMatchObject({ code: 7 });
  });

  it.each([
    new DOMException('full', 'QuotaExceededError'),
    new AggregateError([Object.assign(new URIError('one'), { status: 1 })], 'many'),
    new DoyenError('busy', 'nested'),
    { status: 404 },
    'text',
    null,
    undefined,
  ])('L4: a thrown %s arrives intact', async (thrown) => {
    expect(await caught(thrown)).toStrictEqual(thrown);
  });

  it('L4: a thrown value that cannot be sent still rejects the call', async () => {
    const { proxy, revoke } = Proxy.revocable({}, {});
    revoke();
    for (const thrown of [proxy, { onError: () => 1 }]) {
      expect(String(await caught(thrown))).toContain('The error of db.fail() could not be sent');
    }
    expect(await caught({ status: 403, onError: () => 1 })).toMatchObject({
      code: 'invalid-value',
      cause: { status: 403 },
    });
  });

  it('L4: a timeout says what the call was waiting for', async () => {
    const never = () => new Promise<never>(() => undefined);
    const cases = [
      [
        simulateService(engine, () => ({ f: never }), { candidate: false }),
        'the cluster has no leader',
      ],
      [simulateService<{ f: typeof never }>(engine, never), 'the leader (n1) is still opening'],
      [simulateService(engine, () => ({ f: never })), 'the leader (n1) has not answered'],
    ] as const;
    for (const [{ sim, db }, reason] of cases) {
      const error = await settle(sim, db('n2').f(undefined, { timeoutMs: 8000 }));
      expect(String(error)).toContain(`db.f() timed out after 8 s: ${reason}`);
    }
  });

  it('L4: the 10,001st pending call rejects with busy', async () => {
    const { sim, db } = simulateService(engine, () => ({ echo: (n: number) => n }));
    const calls = Array.from({ length: 10_001 }, (_, n) => watch(db('n2').echo(n)));
    await sim.run(5000);
    expect(calls.slice(-2).map((call) => call())).toEqual([9999, 'busy']);
  });

  it('L8: extra arguments are rejected with the remedy', async () => {
    for (const args of [
      [1, 2],
      [1, [2]],
      [1, { limit: 2 }],
      [1, new Date()],
      [1, undefined, 3],
    ]) {
      expect(await errorOf(args)).toMatch(/^TypeError: db\.save\(\): .* takes one argument/);
    }
  });

  it('L8: a value that cannot be sent is rejected with its path and the remedy', async () => {
    const owner = { rows: [] as unknown[] };
    for (let id = 0; id < 1000; id += 1) owner.rows.push({ id, owner });
    owner.rows.push({ owner, onRow: () => 1 });
    expect(await errorOf([owner])).toContain(
      'db.save(): input.rows.1000.onRow cannot be sent: it is a function',
    );
    expect(await errorOf([{ id: {}, tags: new Proxy(['a'], {}) }])).toMatch(
      /input\.tags .*Proxy.*toRaw/,
    );
    expect(await errorOf([], { data: Promise.resolve() })).toContain(
      'db.save(): return value.data cannot be sent',
    );
  });

  it('L8: 15 MiB arrive, and only devices limit a value to 16 MiB', async () => {
    const { sim, db } = simulateService(engine, () => ({
      big: (size: number) => new Uint8Array(size * 2 ** 20),
    }));
    expect(await settle(sim, db('n2').big(15))).toHaveLength(15 * 2 ** 20);
    expect(await settle(sim, db('n2').big(17))).toBeInstanceOf(
      engine === 'mesh' ? RangeError : Uint8Array,
    );
  });

  it('L8: getters, private methods and Object.prototype cannot be called', async () => {
    let reads = 0;
    class Database {
      get lazy() {
        reads += 1;
        return () => 1;
      }
      _drop() {
        return 'dropped';
      }
      query() {
        return this._drop();
      }
    }
    const { sim, db } = simulateService(engine, () => new Database());
    for (const name of ['lazy', '_drop', 'constructor', '__proto__', 'toString', 'nope']) {
      expect(await settle(sim, Reflect.get(db('n2'), name)())).toMatchObject({
        code: 'not-found',
      });
    }
    expect([reads, await settle(sim, db('n2').query())]).toEqual([0, 'dropped']);
    expect(db('n2').query).toBe(db('n2').query);
    expect(String(db('n2'))).toBe('[service db]');
  });

  it('L8: a missing await and a missing term are explained', () => {
    const node = simulateService(engine, () => ({})).sim.node('n1');
    expect(() => service(Promise.resolve(node) as never, 'a', null)).toThrow(
      /service\(\).*await join/,
    );
    expect(() => state(Promise.resolve(node) as never, 'a', 0)).toThrow(/state\(\).*await join/);
    expect(() => state(node, 'a', 0).set(1 as never, 1)).toThrow('set(term, value)');
  });
});

it('L4: an ignored failure is an unhandled rejection, and leave() lets Node exit cleanly', async () => {
  const contents = `
    import { join, memory } from '../../../src/index.ts';
    import { service } from '../../../src/features/service/index.ts';
import { state } from '../../../src/features/service/state.ts';
    process.on('unhandledRejection', (error) => console.log(error.message));
    const node = await join({ cluster: 'c', transport: memory() });
    const api = service(node, 's', () => ({ ping() {}, save() { throw new Error('disk full'); } }));
    const { signal } = new AbortController();
    api.save();
    await Promise.all(Array.from({ length: 20 }, (_, n) => (state(node, 's' + n, 0), api.ping(n, { signal }))));
    await node.leave();
    setImmediate(() => console.log(process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout')));`;
  const stdin = { contents, resolveDir: import.meta.dirname };
  const { outputFiles } = await build({ stdin, bundle: true, format: 'esm', write: false });
  const run = promisify(execFile)(process.execPath, ['--input-type=module'], { timeout: 30_000 });
  run.child.stdin?.end(outputFiles[0]?.text);
  expect(await run).toEqual({ stdout: 'disk full\n[]\n', stderr: '' });
});
