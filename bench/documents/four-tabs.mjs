// Four tabs have the same three notes open. The first leads, and the user works in the last.
import { setTimeout } from 'node:timers/promises';
import { median, spread } from '../statistics.mjs';
import { figure } from '../tabs/figure.mjs';
import { until } from '../until.mjs';
import { compare, printRows } from './app.mjs';

const NOTES = ['first', 'second', 'third'];
const KEYSTROKE_MS = 100;
/** Each run opens this many other notes, and takes the median. */
const OPENINGS = 15;
/** Long enough for a provider to have failed to reconnect. */
const OFFLINE_MS = 2000;
/** Outlasts the wait for the edit. */
const HANG_MS = 60_000;

const tenths = (values) => spread(values, 1);

/** Measures typing, and opening a note. */
export async function printUse({ site, runs, keystrokes }) {
  const results = await compare({ site, runs }, async (app) => {
    const tabs = await openTabs(app);
    const { sockets } = app.server;
    return { sockets, ...(await type(app, tabs, keystrokes)), ...(await open(tabs.at(-1))) };
  });

  printRows(`Four tabs with three notes each; medians of ${runs}`, results, [
    ['sockets', 'sockets'],
    [`${keystrokes} keystrokes: messages up`, 'messagesUp'],
    ['bytes down', 'bytesDown'],
    ['CPU ms', 'cpuMs'],
    ['MB in all four heaps afterwards', 'heapMb', tenths],
    ['ms to open a note from the server', 'fromServerMs', tenths],
    ['from the disk', 'fromDiskMs', tenths],
  ]);
}

/** The usual case, in which the tab in which the user types also leads. */
export async function printOneTab({ site, runs, keystrokes }) {
  const results = await compare({ site, runs }, async (app) =>
    type(app, await openTabs(app, 1), keystrokes),
  );
  printRows(`One tab with three notes; medians of ${runs}`, results, [
    [`CPU ms for ${keystrokes} keystrokes`, 'cpuMs'],
  ]);
}

export async function printIdle({ site, idleMs }) {
  const results = await compare({ site }, async (app) => {
    await openTabs(app);
    return { cpuMs: await app.cpuMs(() => setTimeout(idleMs)) };
  });
  printRows('Four tabs, idle', results, [[`CPU ms in ${idleMs / 1000} s`, 'cpuMs']]);
}

/** Times an edit whose note is closed right after it. `limitMs` ends a wait that is in vain. */
export async function printLateEdits({ site, runs, limitMs }) {
  const results = await compare({ site, runs }, async (app) => {
    const tabs = await openTabs(app);
    return {
      onlineMs: await editOffline(app, tabs, limitMs),
      hangMs: await editBesideHang(app, tabs, limitMs),
    };
  });

  const format = (times) => figure(times, limitMs);
  printRows(`ms until a closed note’s edit is on the server; medians of ${runs}`, results, [
    ['edited offline, from going online', 'onlineMs', format],
    ['edited as the first tab hangs', 'hangMs', format],
  ]);
}

async function openTabs(app, count = 4) {
  const tabs = [];
  while (tabs.length < count) {
    tabs.push(await app.openTab());
    await app.call(tabs.at(-1), 'open', NOTES);
  }
  await app.settle();
  return tabs;
}

async function type(app, tabs, keystrokes) {
  const { server } = app;
  const { messagesUp, bytesDown } = server;
  const [name] = NOTES;

  const cpuMs = await app.cpuMs(async () => {
    await app.call(tabs.at(-1), 'type', name, keystrokes, KEYSTROKE_MS);
    await until(() => server.addedTo(name) === keystrokes, 'the server has every keystroke');
    // Includes whatever either app puts off until the typing has stopped.
    await app.settle();
  });
  const traffic = {
    messagesUp: server.messagesUp - messagesUp,
    bytesDown: server.bytesDown - bytesDown,
  };

  let heapMb = 0;
  for (const tab of tabs) {
    const added = await tab.evaluate((note) => globalThis.page.addedTo(note), name);
    if (added !== keystrokes) throw new Error(`A tab has ${added} of ${keystrokes} keystrokes.`);
    heapMb += (await tab.heapBytes()) / 1e6;
  }
  return { ...traffic, cpuMs, heapMb };
}

async function open(tab) {
  async function timeAll(source) {
    const times = [];
    for (let index = 0; index < OPENINGS; index += 1) {
      const time = (...args) => globalThis.page.timeOpening(...args);
      times.push(await tab.evaluate(time, `other-${index}`, source));
    }
    return median(times);
  }
  return { fromServerMs: await timeAll('server'), fromDiskMs: await timeAll('disk') };
}

async function editOffline(app, tabs, limitMs) {
  const setOffline = (isOffline) => {
    app.server.setDown(isOffline);
    return Promise.all(tabs.map((tab) => tab.setOffline(isOffline)));
  };
  const author = tabs.at(-1);
  await app.call(author, 'open', ['offline']);

  await setOffline(true);
  await app.call(author, 'editAndClose', ['offline']);
  await setTimeout(OFFLINE_MS);
  return timeUpload(app, 'offline', limitMs, () => setOffline(false));
}

async function editBesideHang(app, tabs, limitMs) {
  const [first, author] = [tabs[0], tabs.at(-1)];
  await app.call(author, 'open', ['hang']);
  await app.settle();
  if (app.isShared && !(await first.evaluate(() => globalThis.page.isLeader()))) {
    throw new Error('The first tab does not lead, so its hang would prove nothing.');
  }

  return timeUpload(app, 'hang', limitMs, async () => {
    first.hang(HANG_MS);
    // Otherwise the edit could reach the leader before it hangs.
    await setTimeout(KEYSTROKE_MS);
    await app.call(author, 'editAndClose', ['hang']);
  });
}

/** Returns `Infinity` if the server lacks the edit `limitMs` after `start` was called. */
async function timeUpload({ server }, name, limitMs, start) {
  const startedAt = performance.now();
  const elapsedMs = () => performance.now() - startedAt;
  await start();
  await until(() => server.addedTo(name) > 0 || elapsedMs() > limitMs);
  return server.addedTo(name) > 0 ? elapsedMs() : Infinity;
}
