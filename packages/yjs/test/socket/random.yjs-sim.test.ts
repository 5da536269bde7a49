import { describe, expect, it } from 'vitest';
import { seeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { Dice } from '../../../../test-support/fuzz/dice.ts';
import {
  cursorsOf,
  type Editor,
  type OfficeOptions,
  SimulatedOffice,
  textOf,
  unshared,
} from './simulated-office.ts';

const SETUPS: readonly OfficeOptions[] = [
  { protocol: 'y-websocket', engine: 'tabs' },
  { protocol: 'y-websocket', engine: 'mesh' },
  { protocol: 'hocuspocus', engine: 'tabs' },
];

/** Runs edits between random faults, and then checks every tab that is still open. */
async function play(options: OfficeOptions & { seed: number }, hasOutages: boolean) {
  const office = new SimulatedOffice(options);
  const { sim, network } = office;
  const dice = new Dice(options.seed);
  const editors = new Map<string, Editor>();
  const outsiders = new Map<string, Editor>();
  /** The edits of each tab. Those of a tab that has ended may be lost. */
  const edits = new Map<Editor, string[]>();
  const crashed: string[] = [];
  let count = 0;

  const open = async () => {
    const tab = `t${++count}`;
    // Hocuspocus 3 shares a connection only between different documents.
    const room = options.protocol === 'hocuspocus' ? tab : 'doc';
    await office.document(room);
    if (!outsiders.has(room)) outsiders.set(room, office.open('', { room }));
    editors.set(tab, office.open(tab, { room }));
  };
  const write = (editor: Editor) => {
    const piece = `<${++count}>`;
    edits.set(editor, [...(edits.get(editor) ?? []), piece]);
    editor.write(piece);
  };
  const victim = () => {
    const leader = sim.awake.find((id) => sim.node(id).leadership.isSelf);
    return leader && dice.once(2) ? leader : dice.pick(sim.awake);
  };
  const faults = {
    open,
    close() {
      const tab = victim();
      editors.get(tab)?.destroy();
      editors.delete(tab);
      sim.leave(tab);
    },
    crash() {
      const tab = victim();
      crashed.push(tab);
      editors.delete(tab);
      office.crash(tab);
    },
    async hang() {
      const tab = victim();
      sim[dice.pick(['pause', 'freeze'])](tab);
      await type(dice.below(6000));
      sim.resume(tab);
    },
    async print() {
      const tab = victim();
      office.print(tab);
      if (dice.once(3)) await open();
      await type(dice.below(6000));
      sim.resume(tab);
    },
    async outage() {
      network.state = 'down';
      network.drop();
      await type(dice.below(5000));
      network.state = 'up';
    },
  };
  async function type(ms: number): Promise<void> {
    for (const end = sim.now + ms; sim.now <= end; await sim.run(dice.below(400)))
      write(editors.get(dice.pick(sim.awake)) ?? dice.pick([...outsiders.values()]));
  }

  const outages = options.engine === 'tabs' ? (['outage', 'print', 'print'] as const) : OUTAGE;
  for (let opened = 0; opened < 3; opened++) await open();
  await sim.run(3000);
  for (let step = 0; step < 8; step++) {
    const endings = editors.size > 2 ? (['close', 'crash'] as const) : [];
    await faults[dice.pick(['open', 'hang', ...endings, ...(hasOutages ? outages : [])])]();
    // Without signaling, a mesh that loses a second member before it has replaced the first takes
    // 20 s.
    await type(options.engine === 'mesh' ? 7000 : dice.below(3000));
  }
  // A provider that has reconnected is without its cursor for up to 15 s, also on a plain socket.
  await sim.run(hasOutages ? 40_000 : 8000);

  for (const editor of editors.values()) {
    const { room, tab } = editor;
    const present = [outsiders.get(room) as Editor, ...editors.values()].filter(
      (each) => each.room === room,
    );
    for (const other of present) {
      expect(textOf(other), `${other.tab} and ${tab}`).toBe(textOf(editor));
      const cursors = cursorsOf(other).filter((name) => !crashed.includes(name));
      expect(cursors, `the cursors in ${other.tab}`).toEqual(
        present.map((each) => each.tab || 'outsider').sort(),
      );
      for (const piece of edits.get(other) ?? []) expect(textOf(editor)).toContain(piece);
    }
    // Like a plain socket, a shared one must not report `connected` twice in a row (Y31a).
    expect(editor.statuses.join(' '), tab).not.toMatch(/\bconnected connected/);
    if (!hasOutages) expect(editor.statuses, tab).toEqual(['connected']);
  }
  const connected = network.open.filter(({ tab }) => editors.has(tab));
  expect([connected.length, unshared]).toEqual([1, []]);
}

const OUTAGE = ['outage'] as const;

describe.each(SETUPS)('$protocol with the $engine engine', (setup) => {
  it.each(seeds(8))('Y31, Y36: no tab notices a failover (seed %i)', (seed) =>
    play({ ...setup, seed }, false),
  );

  it.each(seeds(4))(
    'Y35, Y40: tabs lose no edit to outages, printing and failovers (seed %i)',
    (seed) => play({ ...setup, seed }, true),
  );
});
