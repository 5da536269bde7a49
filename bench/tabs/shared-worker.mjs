import { table } from '../statistics.mjs';
import { launchBrowser } from './browser.mjs';

const LIMIT_MS = 20_000;

/** Faults in the worker or in the tab that created it. */
const SCENARIOS = {
  'tab closed': (tab) => tab.close(),
  'renderer crashes': async (tab) => (await tab.crashing())(),
  'worker hangs': (tab) => tab.evaluate((ms) => globalThis.ask(0, ms), 2 * LIMIT_MS),
};

/** A SharedWorker has no election, so this checks whether it keeps responding after a fault. */
export async function printSharedWorker({ site }) {
  const answers = [];
  for (const act of Object.values(SCENARIOS)) answers.push(await isAnswered({ site, act }));
  console.log('\n### SharedWorker: faults in the worker or the tab that created it\n');
  console.log(`Whether it still answers another tab, within ${LIMIT_MS / 1000} s.\n`);
  table(['', ...Object.keys(SCENARIOS)], [['SharedWorker', ...answers]]);
}

async function isAnswered({ site, act }) {
  const browser = await launchBrowser();
  try {
    const open = () => browser.open(site.url('shared'), () => undefined);
    const first = await open();
    const other = await open();
    const ask = (tab) => tab.evaluate((ms) => globalThis.ask(ms), LIMIT_MS);
    if (!((await ask(first)) && (await ask(other)))) throw new Error('the worker does not answer');
    await act(first);
    return (await ask(other)) ? 'yes' : 'no';
  } finally {
    await browser.close();
  }
}
