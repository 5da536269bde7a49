// Checks what is specific to tRPC. The faults that every recipe must survive are in examples/test.
import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import { initTRPC, TRPCError, tracked } from '@trpc/server';
import { createHTTPHandler } from '@trpc/server/adapters/standalone';
import { chromium } from 'playwright-core';
import { afterAll, expect, it } from 'vitest';
import { z } from 'zod';
import { headlessOptions } from '../../../test-support/browsers/chromium-options.mjs';
import { ChatRoom } from '../../common/chat-room.ts';
import { PATIENTLY } from '../../common/tabs.ts';
import { FROM_START, TRPC } from '../../test/feed-recipes.ts';
import { startFeed } from '../../test/feed-run.ts';
import { ANSWER_LENGTH, readAnswer } from '../../test/feed-servers.ts';
import { expectLog, expectShown, RecipeRun } from '../../test/recipe-run.ts';
import { router } from '../router.ts';

const browser = await chromium.launch(headlessOptions());
afterAll(() => browser.close());

/** A real tRPC server whose subscription sends nothing, and then throws `code` or completes. */
function endWith(code?: TRPCError['code']) {
  const t = initTRPC.create();
  const onMessage = t.procedure.subscription(async function* () {
    yield* [];
    if (code) throw new TRPCError({ code });
  });
  return createHTTPHandler({ router: t.router({ onMessage }), basePath: '/trpc/' });
}

it('resumes after a subscription completes, throws, or meets a failing proxy', async () => {
  const { server, tabs, interceptors, expectInSync } = await startFeed(browser, 'trpc');
  const pages = await tabs.open(2);
  await expectInSync(pages);

  interceptors.streams.push(endWith(), endWith('INTERNAL_SERVER_ERROR'), (_request, response) => {
    response.writeHead(502).end();
  });
  await server.dropConnections();
  await expectInSync(pages);

  expect(interceptors.streams).toEqual([]);
  expect(server.snapshots).toBe(2);
});

/** A real tRPC server whose subscription completes after the last message of an answer. */
function serveFinite(room: ChatRoom) {
  const t = initTRPC.create();
  const onMessage = t.procedure
    .input(z.object({ lastEventId: z.string().nullish() }))
    .subscription(async function* ({ input }) {
      const after = Number(input.lastEventId ?? room.lastSeq);
      for await (const { seq, text } of readAnswer(room, after)) yield tracked(String(seq), text);
    });
  return { handle: createHTTPHandler({ router: t.router({ onMessage }), basePath: '/trpc/' }) };
}

const FINITE = { ...TRPC, listen: FROM_START, createBackend: serveFinite };

it('H21j: delivers a subscription that completes as soon as it has replayed', async (test) => {
  const run = await RecipeRun.start(FINITE, { browser, test });
  run.server.post(ANSWER_LENGTH);

  await expectShown(await run.open(1), run.server);
  await expectShown(await run.open(1), run.server);
});

it("H21l: the guide's `onComplete: end` finishes a stream, but not in an outage", async (test) => {
  const edited = readFileSync(new URL('../feed.ts', import.meta.url), 'utf8')
    .replace('./client.ts', '../trpc/client.ts')
    .replace('emit, expired', 'emit, end, expired')
    .replace(/onComplete: .*/, 'onComplete: end,');
  const module = `${edited} const resource = feed('ada');`;
  const run = await RecipeRun.start({ ...FINITE, module }, { browser, test });
  const { server } = run;
  const pages = await run.open(1);
  server.post(ANSWER_LENGTH / 2);
  await expectShown(pages, server);

  await server.dropConnections();
  server.post(ANSWER_LENGTH / 2);
  await expectLog(pages, ['end']);

  pages.push(...(await run.open(1)));
  await expectShown(pages, server);
  await expectLog(pages, ['end']);
});

it('stops when the login is refused, and catches up after the next one', async () => {
  const { server, tabs, interceptors, expectInSync } = await startFeed(browser, 'trpc');
  const pages = await tabs.open(2);
  await expectInSync(pages);

  const refusals = {
    UNAUTHORIZED: () => server.room.expireToken(),
    FORBIDDEN: () => interceptors.streams.push(endWith('FORBIDDEN')),
  };
  for (const [code, refuse] of Object.entries(refusals)) {
    refuse();
    await server.dropConnections();
    for (const page of pages) {
      await expect.poll(() => page.textContent('[data-status=error]'), PATIENTLY).toContain(code);
    }

    server.post();
    await pages[1]?.click('#login');
    await expectInSync(pages);
  }
  expect(server.snapshots).toBe(2);
});

// Doyen drops recent repeats, so a page would not reveal that the server sends them.
it('the router sends exactly what follows the cursor, even if posts interrupt it', async () => {
  const room = new ChatRoom();
  const posts = new EventEmitter();
  const post = () => {
    room.post(String(room.lastSeq), { topic: 'general', text: 'Hello' });
    posts.emit('post');
  };
  for (let count = 0; count < 3; count += 1) post();

  const caller = router.createCaller({ user: 'ada', room, posts });
  const ids: unknown[] = [];
  for await (const envelope of await caller.onMessage({ user: 'ada', lastEventId: '1' })) {
    // A caller on the server receives the tuple that tracked() returns, which starts with the ID.
    ids.push(Reflect.get(envelope, 0));
    if (ids.length === 5) break;
    post();
  }

  expect(ids).toEqual(['2', '3', '4', '5', '6']);
  expect(posts.listenerCount('post')).toBe(0);
});
