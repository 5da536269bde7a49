import { buffer } from 'node:stream/consumers';
import { transform } from 'esbuild';
import type { Page } from 'playwright-core';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { EVENTUALLY, setUpChromium } from '../../../../test-support/browsers/chromium-fixture.ts';
import { Site } from '../../../../test-support/site.ts';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { createSecret } from '../../src/index.ts';

const openTab = setUpChromium(new URL('guide-app.ts', import.meta.url));
const guide = (marker: string) => readSnippet('docs/guide/rooms.md', marker);

const INVITATION = createSecret();

let server: Site;
beforeEach(async () => {
  server = await Site.listen();
  server.startSignaling({ origins: '*' });
  return () => server.close();
});

/** Runs snippets as one script. The page provides their imports as globals. */
async function runIn(tab: Page, ...snippets: string[]): Promise<Page> {
  const source = snippets
    .join('\n')
    .replace(/^import .*|^export /gm, '')
    .replaceAll('ws://127.0.0.1:8787/v1', server.signaling);
  const { code } = await transform(source, { loader: 'ts' });
  await tab.evaluate(`history.replaceState(null, '', '#room=${INVITATION}')`);
  await tab.evaluate(`(async () => { ${code} })()`);
  return tab;
}

const run = async (device: string, ...snippets: string[]) =>
  runIn(await openTab(device), ...snippets);

const lastOutput = (tab: Page) => expect.poll(() => tab.evaluate('app.output.at(-1)'), EVENTUALLY);

const GUIDE = [
  "document.body.innerHTML = '<input value=A1><button></button><output></output><p></p>';",
  guide('// room.ts'),
  guide('// main.ts'),
  "await document.querySelector('button').onclick();",
  'app.output.push(notice.textContent || output.value);',
];

test('a seat in the guide stays sold after its buyer has closed', async () => {
  const host = await run('host', ...GUIDE);
  await lastOutput(host).toEqual('Sold: A1');
  await lastOutput(await run('guest', ...GUIDE)).toBe('Seat taken');
  await host.close();
  await lastOutput(await run('latecomer', ...GUIDE)).toBe('Seat taken');
});

test("the guide's page warns while signaling is down, although nobody is unreachable", async () => {
  await server.stopSignaling();
  const tab = await run(
    'alone',
    `document.body.innerHTML = ${JSON.stringify(guide('<!-- index.html'))};`,
    guide('// room.ts'),
    guide('// main.ts'),
  );
  const hint = () => expect.poll(() => tab.textContent('#hint'), EVENTUALLY);
  await hint().toContain('may be undone');

  server.startSignaling({ origins: '*' });
  await hint().toBe('');
});

test("R34: the guide's list merges separate visits, and tells the author of a conflict", async () => {
  const list = [
    'const notify = render;',
    readSnippet('docs/guide/offline.md', '// list.ts'),
    'await list.ready();',
    'globalThis.list = list;',
  ];
  const visit = async (device: string, script: string) => {
    const tab = await run(device, ...list, `const { add, remove, like } = list.actions;`, script);
    await tab.close();
  };
  const [ann, bob] = [await run('ann', ...list), await run('bob', ...list)];
  await ann.evaluate("list.actions.add('rent')");
  await bob.waitForFunction('list.value.items.length === 1');
  await bob.evaluate('list.actions.like()');
  await ann.waitForFunction('list.value.likes === 1');
  await ann.evaluate('list.actions.like()');
  for (const tab of [bob, ann]) await tab.close();
  const removeRent = 'await remove(list.value.items[0].id);';
  await visit('bob', `${removeRent} await add('tea'); await like();`);
  await visit('ann', `${removeRent} for (const text of 'abc') await add(text); await like();`);

  const [, returned] = [await run('ann', ...list), await run('bob', ...list)];
  await lastOutput(returned).toBe('Your "remove" was rejected.');
  const summary = 'list.value.likes + list.value.items.map(({ text }) => text).join()';
  await expect.poll(() => returned.evaluate(summary), EVENTUALLY).toBe('4a,b,c,tea');
});

test("the guide's short code admits whoever types it, and a typo opens an empty room", async () => {
  const enter = (device: string, code: string) =>
    run(
      device,
      readSnippet('docs/guide/invitations.md', '// codes.ts'),
      `globalThis.code = ${code};`,
      guide('// room.ts')
        .replace("'cinema'", 'clusterFor(code)')
        .replace(/secret: .*/, "secret: 'none',"),
      'globalThis.room = await getRoom();',
      'room.subscribe(() => render([room.online.length, Object.keys(room.value.sold)]));',
    );
  const host = await enter('host', 'createCode()');
  await host.evaluate("room.actions.buy('A1')");
  const code = await host.evaluate<string>('code');
  expect(code).toMatch(/^[2-9A-Z]{6}$/);

  await lastOutput(await enter('guest', `' ${code.toLowerCase()}'`)).toEqual([2, ['A1']]);
  await lastOutput(await enter('typist', `'0${code.slice(1)}'`)).toEqual([1, []]);
});

test("the guide's progress bar fills while a guest downloads, and then disappears", async () => {
  const board = ["document.body.innerHTML = '<progress></progress>';", guide('// board.ts')];
  await run('artist', ...board, "await board.actions.add('x'.repeat(900_000));");
  const guest = await run(
    'viewer',
    "new MutationObserver(([{ target }]) => app.output.push(target.value)).observe(document.body, { subtree: true, attributeFilter: ['value'] });",
    ...board,
  );
  await expect.poll(() => guest.locator('progress').isHidden(), EVENTUALLY).toBe(true);
  const shown = await guest.evaluate<number[]>('app.output');
  expect([shown.some((value) => value > 0 && value < 1), shown.at(-1)]).toEqual([true, 1]);
});

test("the guide's board takes photos that exceed both size limits", async () => {
  const uploads: Buffer[] = [];
  const storage = await Site.listen(async (request, response) => {
    const body = await buffer(request);
    response.writeHead(body.length > 0 ? 200 : 400, { 'access-control-allow-origin': '*' });
    response.end(`/images/${uploads.push(body)}`);
  });
  onTestFinished(() => storage.close());
  const board = [
    "document.body.innerHTML = '<progress></progress>';",
    guide('// board.ts').replace('/images', `${storage.origin}/images`),
    'Object.assign(globalThis, { board, addImage });',
  ];
  const [artist, viewer] = [await run('artist', ...board), await run('viewer', ...board)];
  const addPhoto = (bytes: number) =>
    artist.evaluate(`addImage(new File([new Uint8Array(${bytes})], 'photo.jpg'))`);
  const sizes = Array.from({ length: 10 }, (_, at) => 5_000_000 + at);
  for (const bytes of sizes) await addPhoto(bytes);
  expect(uploads.map(({ length }) => length)).toEqual(sizes);
  await expect(addPhoto(0)).rejects.toThrow('status 400');
  const urls = sizes.map((_, at) => `/images/${at + 1}`);
  await expect.poll(() => viewer.evaluate('board.value.images'), EVENTUALLY).toEqual(urls);
});

test("the guide's rooms survive a signaling restart, and a reload of everyone while offline", async () => {
  const app = [
    "document.body.innerHTML = '<input><button>Buy</button><output></output><p></p><progress></progress>';",
    `await Promise.all([(async () => {\n${guide('// room.ts')}\n${guide('// main.ts')}\n})(),`,
    `(async () => {\n${guide('// board.ts')}\nglobalThis.board = board; })()]);`,
  ];
  const act = async (tab: Page, seat: string) => {
    await tab.fill('input', seat);
    await tab.click('button');
    await tab.evaluate(`board.actions.add('${seat}'.repeat(50_000))`);
  };
  const expectSeats = async (tab: Page, seats: string) => {
    const sold = async () =>
      (await tab.textContent('output'))
        ?.match(/[A-E]\b/g)
        ?.sort()
        .join('');
    const images = () => tab.evaluate("board.value.images.map(([seat]) => seat).sort().join('')");
    await expect.poll(() => Promise.all([sold(), images()]), EVENTUALLY).toEqual([seats, seats]);
    await expect.poll(() => tab.locator('progress').isHidden(), EVENTUALLY).toBe(true);
  };
  const host = await run('host', ...app);
  const guest = await run('guest', ...app);
  await act(host, 'A');

  await server.stopSignaling();
  await act(guest, 'B');
  await expectSeats(host, 'AB');
  server.startSignaling({ origins: '*' });
  const latecomer = await run('latecomer', ...app);
  await expectSeats(latecomer, 'AB');
  await latecomer.close();

  await server.stopSignaling();
  const continueAlone = async (tab: Page, seat: string) => {
    await tab.reload();
    await runIn(tab, ...app);
    await act(tab, seat);
    await expectSeats(tab, `AB${seat}`);
  };
  await Promise.all([continueAlone(host, 'C'), continueAlone(guest, 'D')]);
  server.startSignaling({ origins: '*' });
  for (const tab of [host, guest]) await expectSeats(tab, 'ABCD');
}, 150_000);
