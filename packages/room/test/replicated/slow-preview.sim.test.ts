// What `preview` shows while one read is too short to run all of its calls.
import { expect, test } from 'vitest';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';
import { drive, simulateMode } from './room.ts';
import { heal, range } from './story.ts';
import { Wiretap } from './wiretap.ts';

/** On the guest, a trial run of a call takes 5 ms, so a read has time for 50. */
async function openBoard() {
  const sim = simulateMode('devices');
  let previewRuns = 0;
  const actions = {
    add(cards: string[], card: string, { isPreview }: ActionContext) {
      if (isPreview) previewRuns += 1;
      cards.push(card);
    },
  };
  const board = (id: string) => replicated(sim.node(id), 'board', [] as string[], { actions });
  await drive(sim, Promise.all(sim.ids.map((id) => board(id).ready())));
  await sim.run(3000);

  const hostId = sim.ids.find((id) => sim.node(id).leadership.isSelf) as string;
  const guestId = sim.ids.find((id) => id !== hostId) as string;
  const { platform } = sim.node(guestId).engine;
  const now = platform.now.bind(platform);
  platform.now = () => now() + 5 * previewRuns;

  const [host, guest] = [board(hostId), board(guestId)];
  const paste = (room: typeof host, cards: string[]) =>
    Promise.all(cards.map((card) => room.actions.add(card)));
  const own = range(200).map((at) => `own ${at}`);
  const countOwn = () => guest.preview.filter((card) => card.startsWith('own')).length;
  return { sim, host, guest, guestId, paste, own, countOwn };
}

test('R22d: offline work stays in the preview while it is replayed', async () => {
  const { sim, host, guest, guestId, paste, own, countOwn } = await openBoard();
  sim.net.partition([[guestId]]);
  await drive(sim, Promise.all([paste(guest, own), paste(host, range(300).map(String))]));

  const counts = new Set<number>();
  guest.subscribe(() => counts.add(countOwn()));
  await heal(sim);
  expect([[...counts], guest.preview.length]).toEqual([[200], 500]);
});

test("R22d: pending calls stay in it while it catches up with another member's change", async () => {
  const { sim, host, guest, paste, own, countOwn } = await openBoard();
  new Wiretap(sim).drop = ({ message }) => message.type === 'calls' && message.calls.length > 1;
  const counts: number[] = [];
  guest.subscribe(() => counts.push(countOwn()));
  void paste(guest, own).catch(() => undefined);
  await sim.run(100);

  await drive(sim, host.actions.add('theirs'));
  await sim.run(100);
  expect(counts).toEqual(counts.toSorted((a, b) => a - b));
  expect(guest.preview).toEqual(['theirs', ...own]);
});

test('R22d: a page that rarely reads it is not held at an old one', async () => {
  const { sim, host, guest, guestId, paste, own, countOwn } = await openBoard();
  const first = guest.actions.add('first');
  expect(guest.preview).toEqual(['first']);
  await drive(sim, first);
  sim.net.partition([[guestId]]);
  await drive(sim, Promise.all([paste(guest, own), paste(host, range(300).map(String))]));

  sim.net.heal();
  await sim.runUntil(() => guest.pending > 0);
  expect(countOwn()).toBe(200);
});
