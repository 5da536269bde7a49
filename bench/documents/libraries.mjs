// One tab keeps all of a user's notes. Each measurement has a new browser profile, because the
// databases of an earlier one would slow it down.
import { setTimeout } from 'node:timers/promises';
import { until } from '../until.mjs';
import { compare, printRows } from './app.mjs';

const STEPS = [
  ['download them all', 'downloadMs'],
  ['load a new tab, and open one', 'startMs'],
  ['stay idle for as long as the four tabs', 'idleMs'],
  ['list the copies', 'listMs'],
  ['read each from the disk', 'readMs'],
  ['upload an offline edit to each', 'uploadMs'],
];

/** Measures how the CPU time grows with the number of notes. */
export async function printLibraries({ site, counts, idleMs }) {
  for (const count of counts) {
    const run = (contender) =>
      compare({ site, contenders: [contender] }, (app) => measure(app, count, idleMs));
    const results = new Map([...(await run('shared')), ...(await run('plain'))]);
    printRows(`CPU ms with ${count} notes`, results, STEPS);
  }
}

async function measure(app, count, idleMs) {
  const names = Array.from({ length: count }, (_, index) => `note-${index}`);
  let tab = await app.openTab();
  await app.settle();
  const downloadMs = await app.cpuMs(() => app.call(tab, 'download', names));

  // y-indexeddb does not say when it has stored the last note.
  await app.settle();
  await tab.close();
  await app.settle();
  const startMs = await app.cpuMs(async () => {
    tab = await app.openTab();
    await app.call(tab, 'open', names.slice(0, 1));
  });

  await app.settle();
  return {
    downloadMs,
    startMs,
    idleMs: await app.cpuMs(() => setTimeout(idleMs)),
    ...(app.isShared && { listMs: await app.cpuMs(() => app.call(tab, 'listCopies')) }),
    readMs: await app.cpuMs(() => app.call(tab, 'read', names)),
    uploadMs: await upload(app, tab, names),
  };
}

async function upload(app, tab, names) {
  const { server } = app;
  server.setDown(true);
  await tab.setOffline(true);
  await app.call(tab, 'editAndClose', names);
  await app.settle();

  return app.cpuMs(async () => {
    server.setDown(false);
    await tab.setOffline(false);
    await app.call(tab, 'upload', names);
    await until(() => names.every((name) => server.addedTo(name) === 1), 'every edit is uploaded');
  });
}
