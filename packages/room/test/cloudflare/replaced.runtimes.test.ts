import { expect, test } from 'vitest';
import { startWorkerd } from '../../../../test-support/programs/workerd.mjs';
import { createFolder, SOON, visitorsOf } from '../server/site.ts';

// workerd never replaces a running object. On Cloudflare, one that was replaced finds out when its
// storage throws, so this one's begins to throw during the first call of `onChange`.
const WORKER = `
  import { durableRoom, handleRoom } from '../../src/cloudflare/index.ts';

  const events = [];
  export class Room extends durableRoom(() => ({
    initial: [],
    actions: { add: (list, item) => list.push(item) },
    authorize: () => true,
    onChange() {
      events.push('onChange');
      throw new Error('outage');
    },
    onError: (error) => events.push(error.message),
  })) {
    constructor(ctx, env) {
      const get = ctx.storage.get.bind(ctx.storage);
      ctx.storage.get = (key) => (events.length ? Promise.reject(new Error('replaced')) : get(key));
      super(ctx, env);
    }
  }

  export default {
    fetch: (request, env) =>
      request.url.endsWith('/events') ? Response.json(events) : handleRoom(request, env.ROOMS),
  };`;

test('D32: a Durable Object that has been replaced does not retry onChange', async (context) => {
  const source = { stdin: { contents: WORKER, resolveDir: import.meta.dirname } };
  const folder = createFolder(context);
  const workerd = await startWorkerd({ folder, source, objects: { ROOMS: 'Room' } });
  context.onTestFinished(() => workerd.kill());
  const ann = await visitorsOf(workerd.port, context).visit('ann');
  await ann.actions.add('milk', { final: true });

  const events = async () => (await fetch(`http://127.0.0.1:${workerd.port}/events`)).json();
  await expect.poll(events, SOON).toContainEqual(expect.stringContaining('replaced'));
  expect((await events()).filter((event: string) => event === 'onChange')).toHaveLength(1);
});
