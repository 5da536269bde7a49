// Runs the guide's page that leaves while it is hidden. Only its five minutes and its server's URL
// are changed.
import { roomIdOf } from '@doyen/core/websocket';
import { transform } from 'esbuild';
import { beforeAll, expect, type TestContext, test } from 'vitest';
import { EVENTUALLY } from '../../../../../test-support/browsers/chromium-fixture.ts';
import {
  type Chromium,
  launchChromium,
} from '../../../../../test-support/browsers/lifecycle-chromium.ts';
import { openSite, type Site } from '../../../../../test-support/site.ts';
import { cloudflareSnippet } from '../../server/guide.ts';
import { DECLARE_CINEMA, startCinema } from './server.ts';

const HIDDEN_MS = 500;
/** The page's own timers fire in order, however slow the machine is. */
const OUTLAST_TIMER = `new Promise((resolve) => setTimeout(resolve, ${2 * HIDDEN_MS}))`;
const VISITS = "app.rooms.map((room) => room.node.state === 'left' ? 'left' : room.status)";

let site: Site;
let browser: Chromium;

beforeAll(async () => {
  site = await openSite(new URL('hidden-page.ts', import.meta.url));
  browser = await launchChromium({ throttleAfterS: 300 });
  return () => browser.close().then(() => site.close());
});

async function setUp(context: TestContext) {
  const { rooms, url, gate } = await startCinema(context);
  const tab = await browser.open(site.origin);
  await tab.until(() => 'app' in globalThis);
  const run = (script: string) => tab.page.evaluate(script);
  context.onTestFinished(async () => {
    const problems = [await run('app.notices'), browser.pageErrors.splice(0)];
    await browser.closeTabs();
    expect(problems.flat()).toEqual([]);
  });
  const source = cloudflareSnippet('visibilitychange')
    .replace(/^import .*/gm, '')
    .replace('secretFromUrl()', "'none'") // so that the test can read the room by its name
    .replace('5 * 60_000', `${HIDDEN_MS}`)
    .replace('wss://rooms.example/rooms', url);
  const { code } = await transform(DECLARE_CINEMA + source, { loader: 'ts' });
  return {
    tab,
    gate,
    run,
    start: () => run(code),
    poll: (script: string) => expect.poll(() => run(script), EVENTUALLY),
    pollSockets: () => expect.poll(() => rooms.stats().sockets, EVENTUALLY),
    pollSaved: () => expect.poll(() => rooms.read(roomIdOf('cinema')), EVENTUALLY),
  };
}

test('a tab that opens in the background joins when shown, leaves when hidden, and joins again', async (context) => {
  const { tab, run, start, poll, pollSockets } = await setUp(context);
  await tab.hide();
  await start();
  await run(OUTLAST_TIMER);
  expect(await run('app.signals.length')).toBe(0);
  await tab.show();
  await poll(VISITS).toEqual(['connected']);
  await run("app.rooms[0].actions.buy('A1')");
  await tab.hide();
  await pollSockets().toBe(0);
  await tab.show();
  await poll(VISITS).toEqual(['left', 'connected']);
  expect(await run("app.rooms[0].actions.buy('A2').catch(({ code }) => code)")).toBe('left');
  await run("app.rooms[1].actions.buy('A3', { final: true })");
  await poll('Object.keys(app.rooms[1].value.sold)').toEqual(['A1', 'A3']);
});

test('a tab that is hidden briefly joins only once, even while it is still joining', async (context) => {
  const { gate, run, start, poll } = await setUp(context);
  const blink = `app.pretend('hidden'); app.pretend('visible'); ${OUTLAST_TIMER}`;
  gate.isOpen = false;
  await start();
  await run(blink);
  gate.isOpen = true;
  await poll(VISITS).toEqual(['connected']);
  await run(blink);
  expect(await run('app.signals.map(({ aborted }) => aborted)')).toEqual([false]);
});

test('a hidden tab stops trying to join, without an error', async (context) => {
  const { tab, gate, start, poll, pollSockets } = await setUp(context);
  gate.isOpen = false;
  await start();
  await tab.hide();
  await poll('app.signals[0].aborted').toBe(true);
  gate.isOpen = true;
  await tab.show();
  await poll(VISITS).toEqual(['connected']);
  await pollSockets().toBe(1);
});

test.for([
  ['has left', 'app.rooms[0].node.leave()'],
  ['is still leaving', 'Promise.resolve()'],
])(
  'a call that is pending when the page leaves arrives if it is shown when it %s',
  async ([, moment], context) => {
    const { run, start, poll, pollSockets, pollSaved } = await setUp(context);
    await start();
    await poll(VISITS).toEqual(['connected']);
    // The call's timer is set first, so it fires just before the snippet's.
    await run(`
    setTimeout(() => {
      app.cutSockets();
      app.outcome = app.rooms[0].actions.buy('A1').then(() => 'confirmed', ({ code }) => code);
    }, ${HIDDEN_MS});
    app.signals[0].addEventListener('abort', () => ${moment}.then(() => app.pretend('visible')));
    app.pretend('hidden');
  `);
    await poll(VISITS).toEqual(['left', 'connected']);
    // A node that is still leaving may get its answer through the new one.
    expect(await run('app.outcome')).toBeOneOf(['left', 'confirmed']);
    await pollSaved().toHaveProperty('value.sold.A1');
    await pollSockets().toBe(1);
  },
);
