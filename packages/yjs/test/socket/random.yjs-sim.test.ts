import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { seeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { Dice } from '../../../../test-support/fuzz/dice.ts';
import { Attachment } from '../../src/socket/attachment.ts';
import type { UnshareReason } from '../../src/socket/messages.ts';
import { currentTab } from '../virtual-platform.ts';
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
async function play(
  options: OfficeOptions & { seed: number },
  { hasOutages = false, isReopening = false } = {},
) {
  const office = new SimulatedOffice(options);
  const { sim, network } = office;
  const dice = new Dice(options.seed);
  const editors = new Map<string, Editor>();
  const outsiders = new Map<string, Editor>();
  /** The edits of each provider. Those of a tab that has ended may be lost. */
  const edits = new Map<Editor, string[]>();
  /** The edits that a plain socket would have sent, of the providers that were then destroyed. */
  const lastEdits: { room: string; tab: string; pieces: string[]; at: number }[] = [];
  const stops: { tab: string; at: number }[] = [];
  const crashed: string[] = [];
  let count = 0;

  // Without signaling, a member that suspects most of the others is isolated, and keeps a crashed
  // leader for up to 20 s (M10a). Earlier crashes count toward that until they are evicted (M5a).
  let heldUpAt = -Infinity;
  const leaderOf = (tab: string) => sim.node(tab).leadership.current?.id ?? '';
  const isHeldUp = (tab: string) =>
    sim.node(tab).state === 'isolated' && crashed.includes(leaderOf(tab));
  async function run(ms: number): Promise<void> {
    await sim.run(ms);
    if ([...editors.keys()].some(isHeldUp)) heldUpAt = sim.now;
  }

  // Only such a failover is slow enough for a socket to give up on the leader (Y38). If that tab
  // leads later, it has no shared socket, so the others fall back too (Y39).
  const fallbacks: string[] = [];
  onFallback((tab, reason) => {
    if (reason === 'no-leader' && sim.now < heldUpAt + 10_000) fallbacks.push(tab);
    if (reason === 'unknown-url' && fallbacks.includes(leaderOf(tab))) fallbacks.push(tab);
  });

  const open = async () => {
    const tab = `t${++count}`;
    // Without `sessionAwareness`, Hocuspocus shares a connection only between different documents.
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
    const tab = leader && dice.once(2) ? leader : dice.pick(sim.awake);
    stops.push({ tab, at: sim.now });
    return tab;
  };
  /** Types in a tab, closes its document, and opens it again. The tab stays. */
  function reopen(tab: string): void {
    const editor = editors.get(tab) as Editor;
    write(editor);
    // A provider that has seen an outage may have edits that no socket would have sent.
    if (editor.provider.synced && editor.statuses.length === 1) {
      lastEdits.push({ room: editor.room, tab, pieces: edits.get(editor) ?? [], at: sim.now });
    }
    editor.destroy();
    editors.set(tab, office.open(tab, { room: editor.room }));
  }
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
    for (const end = sim.now + ms; sim.now <= end; await run(dice.below(400))) {
      const editor = editors.get(dice.pick(sim.awake)) ?? dice.pick([...outsiders.values()]);
      if (isReopening && editor.tab !== '' && dice.once(6)) reopen(editor.tab);
      else write(editor);
    }
  }

  const outages = options.engine === 'tabs' ? (['outage', 'print', 'print'] as const) : OUTAGE;
  for (let opened = 0; opened < 3; opened++) await open();
  await sim.run(3000);
  for (let step = 0; step < 8; step++) {
    const endings = editors.size > 2 ? (['close', 'crash'] as const) : [];
    await faults[dice.pick(['open', 'hang', ...endings, ...(hasOutages ? outages : [])])]();
    // A mesh needs this long for an ordinary failover.
    await type(options.engine === 'mesh' ? 7000 : dice.below(3000));
  }

  // The tabs have 8 s to agree, from the last edit or from the end of an isolated member's wait.
  const endedAt = sim.now;
  const settlesAt = () => Math.min(Math.max(heldUpAt, endedAt), endedAt + 20_000) + 8000;
  while (sim.now < settlesAt()) await run(250);
  // A provider that has reconnected is without its cursor for up to 15 s, also on a plain socket.
  // The cursor of one that was destroyed during a failover stays for 30 s (Y36).
  if (hasOutages || isReopening || fallbacks.length > 0) await sim.run(32_000);

  // A tab that ends or pauses right afterward takes its own second attempt with it.
  for (const { room, tab, pieces, at } of lastEdits) {
    if (stops.some((stop) => stop.tab === tab && stop.at >= at && stop.at < at + 1000)) continue;
    const text = textOf({ doc: await office.document(room) });
    expect(
      pieces.filter((piece) => !text.includes(piece)),
      `lost by ${tab} at ${at}`,
    ).toEqual([]);
  }
  expect(lastEdits.length > 0).toBe(isReopening);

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
    if (hasOutages) continue;

    // A socket that is open when it falls back closes first (Y38a).
    const reconnects = fallbacks
      .filter((each) => each === tab)
      .flatMap(() => ['disconnected', 'connected']);
    const allowed = ['connected', ...reconnects];
    expect(editor.statuses, tab).toEqual(allowed.slice(0, editor.statuses.length));
    expect(editor.statuses.at(-1), tab).toBe('connected');
  }

  const sharing = [...editors.keys()].filter((tab) => !fallbacks.includes(tab));
  const connected = network.open.filter(({ tab }) => sharing.includes(tab));
  const hasLeaderFallenBack = fallbacks.some((tab) => editors.has(tab) && leaderOf(tab) === tab);
  expect([connected.length, unshared]).toEqual([hasLeaderFallenBack ? 0 : 1, []]);
}

/** Reports each socket that stops sharing, until the test ends. */
function onFallback(listener: (tab: string, reason: UnshareReason) => void): void {
  const { unshare } = Attachment.prototype;
  const spy = vi.spyOn(Attachment.prototype, 'unshare');
  spy.mockImplementation(function (this: Attachment, reason, cause) {
    listener(currentTab(), reason);
    unshare.call(this, reason, cause);
  });
  onTestFinished(() => spy.mockRestore());
}

const OUTAGE = ['outage'] as const;

describe.each(SETUPS)('$protocol with the $engine engine', (setup) => {
  it.each(seeds(8))('Y31, Y36: no tab notices a failover (seed %i)', (seed) =>
    play({ ...setup, seed }),
  );

  it.each(seeds(4))(
    'Y35, Y40: tabs lose no edit to outages, printing and failovers (seed %i)',
    (seed) => play({ ...setup, seed }, { hasOutages: true }),
  );

  it.each(seeds(8))('Y44: a destroyed provider loses no edit to a failover (seed %i)', (seed) =>
    play({ ...setup, seed }, { isReopening: true }),
  );
});
