import { describe, expect, test } from 'vitest';
import { drive, MODES, room } from './room.ts';

/** Ends a loop that the library fails to end, which could otherwise freeze the test. */
const MAX_CALLS = 100;
const ECHO = { code: 'invalid-state', message: expect.stringContaining('outside the subscriber') };

describe.each(MODES)('%s', (mode) => {
  describe.each(['leader', 'follower'])('a subscriber on a %s', (role) => {
    async function setUp() {
      const { sim, list, leader, followers } = await room(mode);
      const state = list(role === 'leader' ? leader : followers[0]);
      const calls: Promise<unknown>[] = [];
      const call = (action: () => Promise<unknown>) => {
        if (calls.length < MAX_CALLS) calls.push(action().catch((error) => error));
      };
      const outcomes = async () => {
        await sim.run(3000);
        return drive(sim, Promise.all(calls));
      };
      return { sim, state, call, outcomes };
    }

    test('R7b: that calls until the value shows its call makes one call, and gets an error', async () => {
      const { state, call, outcomes } = await setUp();
      state.subscribe((value) => {
        if (!value.includes('me')) call(() => state.actions.add('me'));
      });

      expect(await outcomes()).toMatchObject([1, ECHO]);
      expect(state.value).toEqual(['me']);
    });

    test('R7b: whose action throws does not repeat it', async () => {
      const { sim, state, call, outcomes } = await setUp();
      await drive(sim, state.actions.add('seat'));
      state.subscribe(() => {
        if (state.preview.length < 2) call(() => state.actions.claim('seat'));
      });

      // The first call notifies the subscriber as it starts, fails and stops being pending.
      expect(await outcomes()).toMatchObject([{ message: 'seat is taken' }, ECHO, ECHO, ECHO]);
    });

    test('R7b: may call twice in one notification, and again once the value has changed', async () => {
      const { state, call, outcomes } = await setUp();
      state.subscribe((value) => {
        if (state.pending > 0 || value.length === 4) return;
        call(() => state.actions.add('x'));
        call(() => state.actions.add('x'));
      });

      expect(await outcomes()).toEqual([1, 2, 3, 4]);
    });

    test('R7b: may repeat its call in response to a call from elsewhere', async () => {
      const { state, call, outcomes } = await setUp();
      state.addEventListener('change', () => {
        if (state.preview.at(-1) === 'question') call(() => state.actions.add('answer'));
      });

      call(() => state.actions.add('question'));
      await Promise.resolve();
      call(() => state.actions.add('question'));
      expect(await outcomes()).toEqual([1, 2, 3, 4]);
    });
  });
});
