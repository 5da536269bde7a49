// What a burst of calls costs a page that renders `preview`, and what that page shows meanwhile.
import { describe, expect, test } from 'vitest';
import { repeatIf } from '../../../../test-support/repeats.ts';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';
import { usedRoom } from './named-room.ts';
import { drive, MODES, type Mode, simulateMode } from './room.ts';
import { outcomeOf, range } from './story.ts';
import { Wiretap } from './wiretap.ts';

const BURST = 4000;

/** A guest that renders its preview at every change. */
async function openBoard(mode: Mode) {
  const sim = simulateMode(mode);
  const meter = { previewRuns: 0 };
  const actions = {
    add(cards: string[], card: string, { isPreview }: ActionContext) {
      if (isPreview) meter.previewRuns += 1;
      if (card.startsWith('invalid')) throw new Error('Invalid');
      if (card === 'refused' && !isPreview) throw new Error('Refused');
      cards.push(card);
    },
  };
  const board = (id: string) => replicated(sim.node(id), 'board', [] as string[], { actions });
  await drive(sim, Promise.all(sim.ids.map((id) => board(id).ready())));
  await sim.run(3000);

  const hostId = sim.ids.find((id) => sim.node(id).leadership.isSelf) as string;
  const guestId = sim.ids.find((id) => id !== hostId) as string;
  const guest = board(guestId);
  const page = { rendered: guest.preview };
  guest.addEventListener('change', () => (page.rendered = guest.preview));
  const paste = (cards: string[]) =>
    Promise.all(cards.map((card) => outcomeOf(guest.actions.add(card))));
  return { sim, meter, board, host: board(hostId), guest, guestId, page, paste };
}

// A preview is the page's own work, whichever engine carries the calls.
for (const mode of MODES) describe(mode, repeatIf(mode !== 'devices'), () => playBursts(mode));

function playBursts(mode: Mode): void {
  test.each([
    ['succeed', String],
    ['partly fail', (at: number) => (at % 10 === 0 ? `invalid ${at}` : `${at}`)],
  ])('R22b: calls that %s are previewed at most twice each', async (_, cardOf) => {
    const { sim, meter, guest, paste } = await openBoard(mode);
    const cards = range(BURST).map(cardOf);
    const shown = new Set<string>();
    guest.addEventListener('change', () => shown.add(guest.preview.join()));

    await drive(sim, paste(cards));
    expect(meter.previewRuns).toBeLessThanOrEqual(2 * BURST);
    expect([...shown]).toEqual([cards.filter((card) => !card.startsWith('invalid')).join()]);
    expect(guest.preview).toBe(guest.value);
  });

  test("R22b: another member's change shows within a second, with a change event", async () => {
    const { sim, host, guest, page, paste } = await openBoard(mode);
    new Wiretap(sim).drop = ({ message }) => message.type === 'calls' && message.calls.length > 1;
    const cards = range(1000).map(String);
    void paste(cards);

    for (const theirs of [['a'], ['a', 'b']]) {
      void host.actions.add(theirs.at(-1) as string);
      await sim.runUntil(() => guest.value.length === theirs.length);
      const giveUpAt = sim.now + 1010;
      void sim.sleep(1010);
      await sim.runUntil(() => {
        expect(guest.preview).toBe(page.rendered);
        return sim.now >= giveUpAt;
      });
      expect(page.rendered).toEqual([...theirs, ...cards]);
    }
  });

  test('R22b: a page that rarely reads its preview sees the calls that committed in between', async () => {
    const { sim, board, guestId } = await openBoard(mode);
    const reader = board(sim.ids.findLast((id) => id !== guestId) as string);
    const cards = range(2000).map(String);
    const calls = cards.map((card, at) => {
      if (at === 10) expect(reader.preview).toHaveLength(10);
      return reader.actions.add(card);
    });
    await drive(sim, calls[100] as Promise<void>);
    expect(reader.preview).toEqual(cards);
    await drive(sim, Promise.all(calls));
  });

  test('R22b: a call that is refused or aborted leaves a long queue immediately', async () => {
    const { sim, guest, paste } = await openBoard(mode);
    const controller = new AbortController();
    const previewOnError = (call: Promise<unknown>) => call.catch(() => guest.preview);
    const aborted = previewOnError(guest.actions.add('aborted', { signal: controller.signal }));
    const refused = previewOnError(guest.actions.add('refused'));
    const cards = range(2000).map(String);
    const pasted = paste(cards);
    expect(guest.preview).toEqual(['aborted', 'refused', ...cards]);

    controller.abort();
    expect(await aborted).toEqual(['refused', ...cards]);
    expect(await drive(sim, refused)).toEqual(cards);
    await drive(sim, pasted);
  });
}

test('R22b: a burst that an earlier page has saved is previewed at most twice per call', async () => {
  const { sim, meter, board, guestId, paste } = await openBoard('devices');
  sim.net.partition([[guestId]]);
  const cards = range(BURST).map(String);
  void paste(cards);
  await sim.run(1000);
  const reloaded = board(sim.restart(guestId).id);
  sim.net.heal();

  meter.previewRuns = 0;
  const shown = new Set<string>();
  reloaded.subscribe(() => reloaded.isReady && shown.add(reloaded.preview.join()));
  await drive(sim, reloaded.ready());
  await sim.runUntil(() => reloaded.pending === 0, { withinMs: 60_000 });
  expect(meter.previewRuns).toBeLessThanOrEqual(2 * BURST);
  expect([...shown]).toEqual([cards.join()]);
});

test('R22c: a read runs slow calls for 250 ms, and change events bring the rest', async () => {
  const { sim, meter, guest, guestId, page, paste } = await openBoard('devices');
  new Wiretap(sim).drop = ({ message }) => message.type === 'calls';
  const { platform } = sim.node(guestId).engine;
  const now = platform.now.bind(platform);
  platform.now = () => now() + meter.previewRuns; // each one takes a millisecond
  const cards = range(900).map(String);

  void paste(cards);
  const first = guest.preview;
  expect(first).toEqual(cards.slice(0, 250));
  expect(guest.preview).toBe(first);

  const lengths = new Set<number>();
  guest.addEventListener('change', () => lengths.add(guest.preview.length));
  await sim.run(50);
  // Saving the calls runs another 100 in between.
  expect([...lengths].filter((length) => length > 250)).toEqual([500, 850, 900]);
  expect([page.rendered, meter.previewRuns]).toEqual([cards, 900]);
});

test('R22c, R38c: a page that leaves while its preview is filling saves every call', async () => {
  const { sim, open, ada, ignored } = await usedRoom();
  const wire = new Wiretap(sim);
  wire.drop = ({ message }) => message.type === 'calls';
  const { platform } = ada.node.engine;
  const now = platform.now.bind(platform);
  platform.now = () => now() + 10 * ignored.length; // each run takes 10 ms
  ada.subscribe(() => ada.preview);

  for (const input of range(190)) void outcomeOf(ada.actions.touch(input));
  sim.leave('ada');
  await sim.run(3000);

  wire.drop = null;
  ignored.length = 0;
  open('ada');
  await sim.run(10_000);
  expect(new Set(ignored).size).toBe(190);
});
