// Tests `sharedSocket()` in tabs that miss each other's messages, as in Chromium's `print()`.
import { describe, expect, it } from 'vitest';
import { SimulatedOffice, textOf } from './simulated-office.ts';

describe.each(['y-websocket', 'hocuspocus'] as const)('%s', (protocol) => {
  /** Opens a document in a tab, and for a colleague. By default, Hocuspocus cannot share one. */
  async function open(office: SimulatedOffice, tab: string) {
    const room = protocol === 'hocuspocus' ? tab : 'doc';
    const saved = { doc: await office.document(room) };
    const [editor, colleague] = [office.open(tab, { room }), office.open('', { room })];
    await office.sim.run(1_000);
    return { editor, colleague, saved };
  }

  it.each([
    ['follower', 4_000],
    ['leader', 2_500],
    ['leader', 10_000],
  ] as const)('Y40: editors catch up after the %s has printed for %i ms', async (tab, ms) => {
    const office = new SimulatedOffice({ protocol });
    const { sim } = office;
    const tabs = { leader: await open(office, 'leader'), follower: await open(office, 'follower') };

    office.print(tab);
    tabs[tab].colleague.write('a');
    if (tab === 'leader') tabs.follower.editor.write('b');
    await sim.run(ms);
    sim.resume(tab);
    await sim.run(3_000);

    expect(textOf(tabs[tab].editor)).toContain('a');
    if (tab === 'leader') expect(textOf(tabs.follower.saved)).toContain('b');
    for (const { editor, saved } of Object.values(tabs)) {
      expect([textOf(editor), editor.provider.synced]).toEqual([textOf(saved), true]);
    }
  });

  it('Y40: a follower saves again although its connection was replaced while it printed', async () => {
    const office = new SimulatedOffice({ protocol });
    const { sim } = office;
    await open(office, 'leader');
    const { editor, saved } = await open(office, 'follower');

    office.print('follower');
    // Hocuspocus replaces its connection only for a document that has been closed on it.
    const other = await open(office, 'other');
    other.editor.destroy();
    await open(office, 'other');
    await sim.run(2_000);
    sim.resume('follower');
    editor.write('a');
    await sim.run(3_000);
    expect(textOf(saved)).toBe('a');
  });

  it('Y40: a socket that was created just before a pause still opens', async () => {
    const office = new SimulatedOffice({ protocol });
    const { sim } = office;
    await open(office, 'leader');
    const { editor } = await open(office, 'follower');

    // If it stayed, it would reconnect, and that would open the new socket as a side effect.
    editor.destroy();
    await sim.run(100);
    const room = protocol === 'hocuspocus' ? 'second' : editor.room;
    const second = office.open('follower', { room });
    // Hocuspocus creates its socket asynchronously.
    await sim.run(0);
    office.print('follower');
    await sim.run(4_000);
    sim.resume('follower');
    await sim.run(3_000);
    expect(second.provider.synced).toBe(true);
  });

  it('Y40: a tab that has missed nothing keeps its socket', async () => {
    const office = new SimulatedOffice({ protocol });
    const { sim } = office;
    await open(office, 'leader');
    const { editor, colleague } = await open(office, 'follower');

    sim.pause('follower');
    colleague.write('a');
    await sim.run(4_000);
    sim.resume('follower');
    await sim.run(3_000);
    expect([textOf(editor), editor.statuses]).toEqual(['a', ['connected']]);
  });
});
