import { setTimeout as sleep } from 'node:timers/promises';
import type { TestContext } from 'vitest';
import type { Site } from '../server/site.ts';

const PATIENTLY = { timeout: 40_000, interval: 100 };

/**
 * Starts three devices that keep taking numbered tickets with `final`, to check that the server
 * never loses or reorders a call that it has confirmed.
 */
export async function takeTickets(
  site: Pick<Site, 'visit'>,
  { expect, onTestFinished }: TestContext,
) {
  // Saved copies are turned off, because they could restore what the server lost and hide a bug.
  const visit = (user: string) => site.visit(user, { persist: false });
  const rooms = await Promise.all(['ann', 'bob', 'cat'].map(visit));
  const confirmed: { user: string; item: string; number: number }[] = [];
  let isRunning = true;
  const loops = rooms.map(async (room) => {
    for (let count = 0; isRunning; count += 1) {
      const [user, item] = [room.user, `${room.user}${count}`];
      await room.actions.add(item, { final: true }).then(
        (number) => confirmed.push({ user, item, number }),
        // A call that fails with one of these codes may or may not have run.
        (error) => expect(error.code).toMatch(/interrupted|timeout|left/),
      );
      await sleep(20);
    }
  });
  function stop() {
    isRunning = false;
    return Promise.all(loops);
  }
  onTestFinished(() => {
    isRunning = false;
  });

  /** Waits until every device has had more calls confirmed. */
  async function progress(): Promise<void> {
    const start = confirmed.length;
    const countOf = (user: string) =>
      confirmed.slice(start).filter((it) => it.user === user).length;
    const fewest = () => Math.min(...rooms.map(({ user }) => countOf(user)));
    await expect.poll(fewest, PATIENTLY).toBeGreaterThan(3);
  }
  await progress();

  return {
    rooms,
    confirmed,
    progress,
    /** Checks on a new device that each confirmed ticket is at the position its call returned. */
    async check(): Promise<void> {
      await progress();
      await stop();
      await Promise.all(rooms.map(({ node }) => node.leave()));
      const { value } = await visit('dan');
      expect(confirmed.filter(({ item, number }) => value[number - 1] !== item)).toEqual([]);
      expect(new Set(value).size).toBe(value.length);
    },
  };
}
