import path from 'node:path';
import { expect, test } from 'vitest';
import { startWorkerd } from '../../../../test-support/programs/workerd.mjs';
import { REPEAT } from '../../../../test-support/repeats.ts';
import { createFolder } from '../server/site.ts';
import { describeServer } from '../server/suite.ts';

const source = { entryPoints: [path.join(import.meta.dirname, 'worker.js')] };
const worker = { source, objects: { ROOMS: 'Room' }, print: () => undefined };

describeServer(
  'a Durable Object',
  async (folder) => async (port, vars) => {
    const workerd = await startWorkerd({ ...worker, folder, vars, ...(port && { port }) });
    return {
      port: workerd.port,
      kill: () => workerd.kill(),
      stop: () => workerd.kill(),
      async ask(...request) {
        const headers = { connection: 'close' };
        const options = { method: 'POST', body: JSON.stringify(request), headers };
        return (await fetch(`http://127.0.0.1:${workerd.port}/control`, options)).json();
      },
    };
  },
  REPEAT,
);

test('D2a: a Worker with an invalid definition does not start', async (context) => {
  const output: string[] = [];
  const starting = startWorkerd({
    ...worker,
    folder: createFolder(context),
    vars: { VERSION: '-1' },
    print: (text) => output.push(text),
  });
  await expect(starting.then(({ kill }) => kill())).rejects.toThrow('workerd exited');
  await expect.poll(() => output.join('')).toContain('durableRoom(): version must be');
});

test.for([
  'durableRoom(() => ({ ...list, authorize })) {}; const list = { initial: [], actions: {} };',
  'durableRoom(() => ({ initial: [crypto.randomUUID()], actions: {}, authorize })) {}',
])('D2a: a Worker starts if its options cannot be computed yet (%#)', async (rest, context) => {
  const contents = `
    import { durableRoom } from '@doyen/room/cloudflare';
    const authorize = () => true;
    export default { fetch: () => new Response('Started') };
    export class Room extends ${rest}`;
  const stdin = { contents, resolveDir: import.meta.dirname };
  const workerd = await startWorkerd({
    ...worker,
    source: { stdin },
    folder: createFolder(context),
  });
  context.onTestFinished(workerd.kill);
  expect(await (await fetch(`http://127.0.0.1:${workerd.port}`)).text()).toBe('Started');
});
