// What a merge does with the timers that have fired while the sides were apart.
import { transform } from 'esbuild';
import { describe, expect, test } from 'vitest';
import { repeatIf } from '../../../../test-support/repeats.ts';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';
import { drive, simulateMode } from './room.ts';
import { heal, range } from './story.ts';

const TURN_MS = 30_000;
const initial = {
  turn: 0,
  hands: [] as string[],
  votes: [] as string[],
  result: null as number | null,
  ticks: 0,
  notes: [] as string[],
  savedAt: 0,
  shownAt: 0,
  shownDate: '1970',
  notice: '',
  holds: [] as { until: number }[],
};
type Meeting = typeof initial;
type Timer = { name: string; ms: number; input?: number };

const actions = {
  set: (_: Meeting, { name, ms, input }: Timer, call: ActionContext) => call.after(ms, name, input),
  /** Sets itself again, with the same input if it has none. */
  advance(draft: Meeting, turn: number | undefined, call: ActionContext) {
    draft.turn++;
    call.after(TURN_MS, 'advance', turn === undefined ? turn : turn + 1);
  },
  tick(draft: Meeting, count: number | undefined, call: ActionContext) {
    draft.ticks++;
    call.after(1000, 'tick', count === undefined ? count : count + 1);
  },
  /** Changes nothing but the timers. */
  poll: (_: Meeting, count: number, call: ActionContext) => call.after(1000, 'poll', count + 1),
  ignore: () => undefined,
  showTime(draft: Meeting, _: undefined, call: ActionContext) {
    draft.shownAt = call.now;
    draft.shownDate = new Date(call.now).toISOString();
    call.after(TURN_MS, 'showTime');
  },
  notify(draft: Meeting, _: undefined, call: ActionContext) {
    draft.notice = 'Hello';
    call.after(5000, 'dismiss');
  },
  dismiss(draft: Meeting) {
    draft.notice = '';
  },
  hold: (draft: Meeting, ms: number, call: ActionContext) =>
    void draft.holds.push({ until: call.firstRunAt + ms }),
  sweep(draft: Meeting, _: undefined, call: ActionContext) {
    draft.holds = draft.holds.filter(({ until }) => until > call.now);
    call.after(TURN_MS, 'sweep');
  },
  fail(draft: Meeting) {
    draft.ticks++;
    throw new Error('Failed');
  },
  raise: ({ hands }: Meeting, _: undefined, { from, isReplay }: ActionContext) =>
    void hands.push(isReplay ? `${from.id}, replayed` : from.id),
  vote(draft: Meeting, _: undefined, call: ActionContext) {
    if (draft.result !== null) throw new Error('Closed');
    draft.votes.push(call.from.id);
  },
  close(draft: Meeting) {
    draft.result = draft.votes.length;
  },
  /** Conflicts in a replay, because each call overwrites the time of the one before. */
  note(draft: Meeting, text: string, call: ActionContext) {
    draft.notes.push(text);
    draft.savedAt = call.now;
  },
};

/** Devices `n1` and up, of which `n1` is the host. */
async function meeting(nodes: number, { seed = 1, definition = { initial, actions } } = {}) {
  const sim = simulateMode('devices', { nodes: 0, seed });
  const page = (id: string) =>
    replicated(sim.node(id), 'meeting', definition.initial, { actions: definition.actions });
  const undone: string[] = [];
  /** The devices that have been told that something unlisted was lost. */
  const warned: string[] = [];
  for (const at of range(nodes)) {
    const { id } = sim.add(`n${at + 1}`);
    page(id).addEventListener('rollback', ({ calls, isTruncated }) => {
      undone.push(...calls.map((c) => c.name));
      if (isTruncated) warned.push(id);
    });
    await drive(sim, page(id).ready());
    await sim.run(1000);
  }

  /** The device wakes up without a network, which returns 9 s after its user has clicked. */
  async function sleepAndClick(id: string, sleepMs: number, clicks = 1): Promise<void> {
    sim.pause(id);
    sim.net.partition([[id]]);
    await sim.run(sleepMs);
    sim.resume(id);
    const click = Promise.all(range(clicks).map(() => page(id).actions.raise()));
    await sim.run(9000);
    await drive(sim, click);
    await heal(sim);
  }

  const set = (timer: Timer, id = 'n1') => drive(sim, page(id).actions.set(timer));
  return { sim, page, undone, warned, set, sleepAndClick };
}

for (const nodes of [2, 3, 5]) {
  describe(`among ${nodes} devices`, repeatIf(nodes === 5), () => playSleepers(nodes));
}

function playSleepers(nodes: number): void {
  const guest = `n${Math.min(nodes, 3)}`;

  test.each([
    { who: 'a guest', sleeper: guest, input: 1 },
    { who: 'a guest', sleeper: guest, input: undefined },
    { who: 'the host', sleeper: 'n1', input: 1 },
    { who: 'the host', sleeper: 'n1', input: undefined },
  ])('R12a, R12b: the click of $who who slept rewinds no turn (input: $input)', async (story) => {
    const { sim, page, undone, set, sleepAndClick } = await meeting(nodes);
    await set({ name: 'advance', ms: TURN_MS, ...(story.input && { input: story.input }) });
    await sim.run(2.1 * TURN_MS);
    const turns: number[] = [];
    page(story.sleeper === 'n2' ? 'n1' : 'n2').subscribe(({ turn }) => turns.push(turn));

    for (const _ of range(2)) await sleepAndClick(story.sleeper, 2 * TURN_MS);
    expect(turns).toEqual(turns.toSorted((a, b) => a - b));
    for (const id of sim.ids) expect(page(id).value.turn).toBe(7);
    expect([page('n2').value.hands.length, undone]).toEqual([2, []]);
  });
}

describe.each([2, 3])('among %i devices, when a guest wins with several clicks', (nodes) => {
  const guest = `n${nodes}`;

  test('R23c: those who see the agenda go back are told', async () => {
    const { sim, page, warned, set, sleepAndClick } = await meeting(nodes);
    await set({ name: 'advance', ms: TURN_MS });
    await sim.run(1000);
    await sleepAndClick(guest, 4.5 * TURN_MS, 6);
    expect(page('n1').value.turn).toBeLessThan(4);
    expect(warned.toSorted()).toEqual(sim.ids.filter((id) => id !== guest));
  });

  if (nodes > 2) return;

  test.each(['close', 'sweep', 'showTime', 'tick', 'poll'])(
    'R23c: nobody is told about the timer %s, which catches up or is a clock',
    async (name) => {
      const { sim, page, warned, set, sleepAndClick } = await meeting(nodes);
      for (const ms of [40_000, 70_000, 900_000]) await drive(sim, page('n1').actions.hold(ms));
      await set({ name, ms: 10_000, ...(name === 'poll' && { input: 0 }) });
      await sim.run(1000);
      await sleepAndClick(guest, 4.5 * TURN_MS, 6);
      expect([page('n1').value.hands[0], warned]).toEqual([guest, []]);
    },
  );
});

describe.each([3, 5])('among %i devices', (nodes) => {
  test('R12a: a vote that has closed stays as it was', async () => {
    const { sim, page, undone, set } = await meeting(nodes);
    await set({ name: 'advance', ms: 0 });
    await drive(sim, page('n1').actions.vote());
    await set({ name: 'close', ms: 21_000 });
    await sim.run(1000);

    sim.net.partition([['n3']]);
    const vote = page('n3').actions.vote();
    await Promise.allSettled([vote, sim.run(25_000)]);
    expect(page('n1').value.result).toBe(1);
    await heal(sim);
    expect(page('n3').value).toMatchObject({ result: 1, votes: ['n1'] });
    expect(undone).toEqual(['vote']);
  });
});

test('R23c: nobody is told about a brief timer that a replay sets again', async () => {
  const { sim, page, warned } = await meeting(3);
  sim.net.partition([['n3']]);
  await drive(sim, page('n3').actions.notify());
  await sim.run(20_000);
  await drive(sim, page('n1').actions.raise());

  await heal(sim);
  await sim.run(10_000);
  expect([page('n3').value.notice, warned]).toEqual(['', []]);
});

test('R12a: a timer counts that fires before the room has noticed an absence', async () => {
  const { sim, page, set, sleepAndClick } = await meeting(3);
  await set({ name: 'close', ms: 1200 });
  await sim.run(1000);

  await sleepAndClick('n3', 30_000);
  expect(page('n1').value.hands).toEqual(['n3, replayed']);
});

test('R12a: the timers count although the host has changed since the guest left', async () => {
  const { sim, page, set, sleepAndClick } = await meeting(4);
  await set({ name: 'advance', ms: TURN_MS });
  await sim.run(1000);
  void sim.sleep(15_000).then(() => sim.leave('n1'));

  await sleepAndClick('n4', 2 * TURN_MS);
  expect(page('n2').value).toMatchObject({ turn: 2, hands: ['n4, replayed'] });
});

describe.each([undefined, 0])('a ticking clock (input: %s)', (input) => {
  const clock = { name: 'tick', ms: 1000, ...(input !== undefined && { input }) };

  test.each([3, 5])('R12a: in an idle room of %i does not outweigh 20 notes', async (nodes) => {
    const { sim, page, undone, set } = await meeting(nodes);
    await set(clock);
    sim.net.partition([['n3']]);
    for (const at of range(20)) {
      await drive(sim, page('n3').actions.note(`${at}`));
      await sim.run(5000);
    }

    await heal(sim);
    expect([page('n1').value.notes.length, undone]).toEqual([20, []]);
  });

  test.each(['leave', 'are cut off'])('R12a: of a pair loses to three who %s', async (how) => {
    const { sim, page, set } = await meeting(5);
    const three = ['n3', 'n4', 'n5'];
    await set(clock);
    await sim.run(5000);
    if (how === 'leave') {
      for (const id of three) void sim.leave(id);
      await sim.run(2000);
      for (const id of three) page(sim.restart(id).id);
    }
    sim.net.partition([three]);
    await sim.run(30_000);
    await set({ name: 'close', ms: 60_000 }, 'n3');
    await sim.run(90_000);

    await heal(sim);
    expect(page('n1').value.result).toBe(0);
  });

  test('R12a: counts once for devices that are cut off together', async () => {
    const { sim, page, set } = await meeting(7);
    await set(clock);
    await sim.run(5000);
    sim.net.partition([['n5', 'n6', 'n7']]);
    await sim.run(60_000);
    for (const id of ['n5', 'n6', 'n7']) await drive(sim, page(id).actions.raise());

    await heal(sim);
    expect(page('n1').value.hands).toEqual(['n5', 'n6', 'n7']);
  });
});

test('R12a: a clock gains nothing in a pair whose phone comes and goes', async () => {
  const { sim, page, undone, set } = await meeting(3);
  await set({ name: 'tick', ms: 1000 });
  sim.net.partition([['n3']]);
  for (const at of range(5)) {
    await drive(sim, page('n3').actions.note(`${at}`));
    sim.pause('n2');
    await sim.run(15_000);
    sim.resume('n2');
    await sim.run(15_000);
  }

  await heal(sim);
  expect([page('n1').value.notes.length, undone]).toEqual([5, []]);
});

test('R12b: a pair whose phone comes and goes gains nothing on a third who is away', async () => {
  const { sim, page, undone, set } = await meeting(3);
  await set({ name: 'advance', ms: TURN_MS });
  sim.net.partition([['n3']]);
  for (const at of range(5)) await drive(sim, page('n3').actions.note(`${at}`));
  for (const _ of range(12)) {
    sim.pause('n2');
    await sim.run(45_000);
    sim.resume('n2');
    await sim.run(15_000);
  }

  await heal(sim);
  expect([page('n1').value.notes.length, undone]).toEqual([5, []]);
});

test('R12b: the idle half of a pair does not outweigh two notes', async () => {
  const { sim, page, undone, set } = await meeting(2);
  await set({ name: 'tick', ms: 1000 });
  await sim.run(3000);
  sim.pause('n2');
  sim.net.partition([['n2']]);
  await sim.run(300_000);
  sim.resume('n2');
  for (const at of range(2)) await drive(sim, page('n2').actions.note(`${at}`));

  await heal(sim);
  expect([page('n1').value.notes.length, undone]).toEqual([2, []]);
});

test.each([4, 6])('R12a: nor in a room of %i whose phone does', async (nodes) => {
  const { sim, page, undone, set } = await meeting(nodes);
  await set({ name: 'tick', ms: 1000 });
  await sim.run(3000);
  sim.net.partition([['n3']]);
  for (const at of range(5)) await drive(sim, page('n3').actions.note(`${at}`));
  for (const _ of range(6)) {
    sim.pause('n2');
    await sim.run(15_000);
    sim.resume('n2');
    await sim.run(15_000);
  }

  await heal(sim);
  expect([page('n1').value.notes.length, undone]).toEqual([5, []]);
});

test('R12a: a clock counts no more in a large room', async () => {
  const { sim, page, undone, set } = await meeting(8);
  await set({ name: 'tick', ms: 1000 });
  await sim.run(3000);
  sim.net.partition([['n3']]);
  for (const at of range(3)) await drive(sim, page('n3').actions.note(`${at}`));
  await sim.run(20_000);

  await heal(sim);
  expect([page('n1').value.notes.length, undone]).toEqual([3, []]);
});

test.each([
  ['the host has been alone for a moment', 3],
  ['another guest has left', 4],
])('R12a: the timers count although %s', async (_, nodes) => {
  const { sim, page, set, sleepAndClick } = await meeting(nodes);
  await set({ name: 'advance', ms: TURN_MS });
  if (nodes === 4) {
    sim.leave('n4');
    await sim.run(2 * TURN_MS);
  } else {
    void sim.sleep(10_000).then(() => sim.leave('n2'));
    void sim.sleep(12_000).then(() => page(sim.restart('n2').id));
  }

  await sim.run(1000);
  await sleepAndClick('n3', 4 * TURN_MS);
  expect(page('n1').value.hands).toEqual(['n3, replayed']);
});

test('R12a: the timers count however often the guest has slept without a click', async () => {
  const { sim, page, set, sleepAndClick } = await meeting(3);
  await set({ name: 'advance', ms: TURN_MS });
  for (const _ of range(4)) {
    sim.pause('n3');
    await sim.run(TURN_MS + 1000);
    sim.resume('n3');
    await sim.run(20_000);
  }

  await sleepAndClick('n3', 3 * TURN_MS);
  expect(page('n1').value.hands).toEqual(['n3, replayed']);
});

test.each(['poll', 'ignore', 'fail'])('R12a: one call outweighs the timer %s', async (name) => {
  const { sim, page, set, sleepAndClick } = await meeting(4);
  await set({ name, ms: 10_000, input: 0 });
  await sim.run(1000);
  await sleepAndClick('n3', 60_000);
  expect(page('n1').value.hands).toEqual(['n3']);
});

test('R12a: one call outweighs the timers that everyone has seen', async () => {
  const { sim, page, set, sleepAndClick } = await meeting(4);
  for (const ms of [1000, 2000, 3000]) await set({ name: 'close', ms });
  await set({ name: 'advance', ms: 80_000 });
  await sim.run(5000);
  await sleepAndClick('n3', 30_000);
  expect(page('n1').value.hands).toEqual(['n3']);
});

test('R12a: the timers of two who slept together do not add to their click', async () => {
  const { sim, page, set } = await meeting(5);
  await set({ name: 'advance', ms: TURN_MS });
  await sim.run(1000);
  sim.net.partition([['n4', 'n5']]);
  for (const id of ['n4', 'n5']) sim.pause(id);
  await sim.run(3 * TURN_MS);
  for (const id of ['n4', 'n5']) sim.resume(id);
  await drive(sim, page('n4').actions.raise());

  await heal(sim);
  expect(page('n1').value.hands).toEqual(['n4, replayed']);
});

describe("the guide's agenda", async () => {
  const source = readSnippet('docs/guide/rooms.md', '// agenda.ts');
  const { code } = await transform(source.replace(/^import .*|^export /gm, ''), { loader: 'ts' });
  const agenda = new Function('defineRoom', `${code}; return agenda;`)((each: unknown) => each);
  const definition = {
    initial: { ...agenda.initial, hands: [] },
    actions: { ...agenda.actions, raise: actions.raise },
  };
  const SPEAKERS = [...'ABCDEF'];

  test.each(['n1', 'n2'])('R12a: does not go back in a pair, after %s has slept', async (id) => {
    const { sim, page, sleepAndClick } = await meeting(2, { definition });
    await drive(sim, page('n1').actions.start(SPEAKERS));
    await sim.run(1000);
    const turns: number[] = [];
    page(id === 'n1' ? 'n2' : 'n1').subscribe(({ turn }) => turns.push(turn));

    await sleepAndClick(id, 3 * TURN_MS);
    expect(page(id).value).toMatchObject({ turn: 3, hands: [expect.stringContaining(id)] });
    await sim.run(10 * TURN_MS);
    expect([turns, turns.at(-1)]).toEqual([turns.toSorted(), SPEAKERS.length]);
  });

  test('R13, R23c: keeps its deadline when its start is replayed', async () => {
    const { sim, page, warned } = await meeting(3, { definition });
    sim.net.partition([['n3']]);
    await drive(sim, page('n1').actions.raise());
    await drive(sim, page('n3').actions.start(SPEAKERS));
    await sim.run(2 * TURN_MS);

    await heal(sim);
    expect(page('n1').value).toMatchObject({ turn: 2, hands: ['n1'] });
    expect(warned).toEqual([]);
  });
});
