// Phones join a waiting host at once and each buy a seat, in virtual time. Each has its own CPU,
// which the browsers of one machine cannot show, and all share one network. Then every page reloads
// within a second.
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { row, spread, table } from '../statistics.mjs';

const ROOMS = [
  { size: 6, capacity: 200 },
  { size: 9, capacity: 400, targetMs: 6000 },
  { size: 12, capacity: 400 },
  { size: 30, capacity: Infinity, targetMs: 3000 },
];
const SMOKE_ROOMS = [{ size: 3, capacity: 200 }];

export async function runSimulated({ isSmoke }) {
  const rig = await loadRig();
  table(['simulated phones', 'messages a second', 'ms to join', 'target', 'ms to reload'], []);
  for (const room of isSmoke ? SMOKE_ROOMS : ROOMS) {
    const runs = [];
    for (const seed of isSmoke ? [1] : [1, 2, 3]) runs.push(await measure(rig, room, seed));
    const all = (field) => spread(runs.map((run) => run[field]));
    const capacity = room.capacity === Infinity ? 'unlimited' : room.capacity;
    const target = room.targetMs?.toLocaleString('en-US') ?? '';
    row([room.size, capacity, all('joinMs'), target, all('reloadMs')]);
  }
}

async function measure({ Crowd, replicated }, { size, capacity }, seed) {
  let seatCount = 0;
  const crowd = new Crowd({ seed }, (node) => {
    const actions = { buy: (draft, seat) => void draft.push(seat) };
    const room = replicated(node, 'room', [], { actions });
    room.actions.buy(seatCount++);
    return room;
  });
  const serve = (total) =>
    crowd.run(() => seatCount === total && crowd.awake.every(({ app }) => app.pending === 0));
  crowd.arrive(1);
  await serve(1);
  crowd.network.capacity = capacity;
  crowd.arrive(size - 1);
  const { ms: joinMs } = await serve(size);
  for (const { page } of crowd.awake) {
    const ms = 1000 * crowd.random();
    page.timer(() => page.notify('pagehide'), ms);
    crowd.after(ms + 500, () => crowd.open(page.phone));
  }
  const { ms: reloadMs } = await serve(2 * size);
  return { joinMs, reloadMs };
}

/** The simulated phones are TypeScript, and use internals that the packages do not export. */
async function loadRig() {
  const contents = `
    export { Crowd } from './test-support/crowd/crowd.ts';
    export { replicated } from './packages/room/src/replicated/index.ts';`;
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: fileURLToPath(new URL('../..', import.meta.url)) },
    bundle: true,
    format: 'esm',
    platform: 'node',
    write: false,
  });
  return import(`data:text/javascript,${encodeURIComponent(outputFiles[0].text)}`);
}
