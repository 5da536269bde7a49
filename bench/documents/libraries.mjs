// One tab keeps all of a user's notes. Each measurement has a new browser profile, because the
// databases of an earlier one would slow it down.
import { table } from '../statistics.mjs';
import { judge } from '../tabs/aims.mjs';
import { compare, printRows } from './app.mjs';

const STEPS = [
  ['download them all', 'downloadMs'],
  ['load a new tab, and open one', 'startMs'],
  ['upload an offline edit to each', 'uploadMs'],
];

/** Measures how the CPU time grows between two numbers of notes. */
export async function printLibraries({ site, counts }) {
  const ours = [];
  for (const count of counts) {
    const run = (contender) =>
      compare({ site, contenders: [contender] }, (app) => measure(app, count));
    const results = new Map([...(await run('shared')), ...(await run('plain'))]);
    printRows(`CPU ms with ${count} notes`, results, STEPS);
    ours.push(...results.get('shared'));
  }

  const [few, many] = ours;
  const aim = { maxRatio: counts[1] / counts[0] };
  console.log();
  table(
    [`${counts[1]} notes against ${counts[0]}`, 'target (max)', 'measured', 'met'],
    STEPS.map(([what, key]) => [what, ...judge(aim, many[key], few[key])]),
  );
}

async function measure(app, count) {
  const names = Array.from({ length: count }, (_, index) => `note-${index}`);
  let tab = await app.openTab();
  await app.settle();
  const downloadMs = await app.cpuMs(() => app.call(tab, 'download', names));

  await tab.close();
  await app.settle();
  const startMs = await app.cpuMs(async () => {
    tab = await app.openTab();
    await app.call(tab, 'open', names.slice(0, 1));
  });

  // A provider per tab never uploads a closed note.
  if (!app.isShared) return { downloadMs, startMs };
  return { downloadMs, startMs, uploadMs: await upload(app, tab, names) };
}

async function upload(app, tab, names) {
  const { server } = app;
  server.setDown(true);
  await tab.setOffline(true);
  await app.call(tab, 'editAndClose', names);
  await app.settle();

  const cpuMs = await app.cpuMs(async () => {
    server.setDown(false);
    await tab.setOffline(false);
    await app.call(tab, 'whenUploaded');
  });

  const missing = names.filter((name) => server.addedTo(name) !== 1);
  if (missing.length > 0) throw new Error(`The server lacks ${missing.length} edits.`);
  return cpuMs;
}
