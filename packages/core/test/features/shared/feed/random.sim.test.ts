import { describe, expect, it } from 'vitest';
import { seeds } from '../../../../../../test-support/fault-schedules/schedule-count.ts';
import { TIMEOUT_MS } from '../../../integration/failures.ts';
import { ALL_FAULTS, disturb } from './faults.ts';
import { CURSORS, type Cursors } from './server.ts';
import { endEachResponse, expireCookie, finish, goSilent, refuseLogin } from './stories.ts';
import { World } from './world.ts';

type Story = (world: World) => Promise<void>;

const MAX_ROUNDS = 100;

/** Repeats a story until it has reached each of `cases`, so that no seed passes by missing them. */
async function play(world: World, story: Story, cases: string[]): Promise<void> {
  const missing = () => cases.filter((each) => !world.reached.has(each));
  await world.traffic(500);
  await world.expectRecovery();

  let rounds = 0;
  do {
    await story(world);
    await world.expectRecovery();

    for (const page of world.followers.slice(0, -4)) world.close(page);
    await disturb(world, [], 0);
    await world.traffic(1000, 250);
  } while (missing().length > 0 && ++rounds < MAX_ROUNDS);

  expect(missing()).toEqual([]);
  expect(world.violation).toBeUndefined();
  expect(peakRequests(world, 5000)).toBeLessThanOrEqual(40);
}

/** The most requests that Doyen made within `ms`, which a tight loop would drive up. */
function peakRequests({ requests }: World, ms: number): number {
  const times = requests.map(({ startedAt }) => startedAt);
  return Math.max(
    ...times.map((from) => times.filter((at) => at >= from && at < from + ms).length),
  );
}

describe.each(CURSORS)('with %s cursors', (cursors) => {
  it.each(seeds(5))(
    'H21, H21g: under random faults, every listener gets each event once and in order (seed %i)',
    { timeout: TIMEOUT_MS },
    async (seed) => {
      const cases = cursors.startsWith('batched') ? ['a snapshot inside a batch'] : [];
      await play(new World(cursors, { seed }), (world) => disturb(world, ALL_FAULTS, 40), cases);
    },
  );
});

const STORIES: { title: string; story: Story; hasWatchdog?: boolean; cases: string[] }[] = [
  {
    title: 'H21j, H21k: the server ends each response',
    story: endEachResponse,
    cases: ['main closed', 'extra closed'],
  },
  {
    title: 'H21l: the stream finishes',
    story: finish,
    cases: ['an end during an outage', 'an idle leader left', 'main finished'],
  },
  {
    title: 'H21m: connections go silent',
    story: goSilent,
    hasWatchdog: false,
    cases: [
      'silence, then online',
      'silence, then a reload',
      'silence, then a new tab',
      'silence during a replay',
    ],
  },
  {
    title: 'H21m: connections with a watchdog go silent',
    story: goSilent,
    hasWatchdog: true,
    cases: ['silence, then nothing'],
  },
  {
    title: 'H10b, H21m: the cookie of a connection with a watchdog expires',
    story: expireCookie,
    hasWatchdog: true,
    cases: [],
  },
  {
    title: 'H10, H10a, H10b: the server answers 401 until a login',
    story: refuseLogin,
    cases: [
      'events before a stop',
      'a failover during a stop',
      'a login during an attempt with the old cookie',
      'a failover during a login',
    ],
  },
];

describe('each tab shows what a connection of its own would', () => {
  for (const { title, story, hasWatchdog, cases } of STORIES) {
    it.each(seeds(CURSORS.length, { isTable: true }))(
      `${title} (seed %i)`,
      { timeout: TIMEOUT_MS },
      (seed) => {
        // Odd and even seeds simulate different browsers, so each batch shifts the cursors by one.
        const batch = Math.ceil(seed / CURSORS.length);
        const cursors = CURSORS[(seed + batch) % CURSORS.length] as Cursors;
        const world = new World(cursors, { seed, hasWatchdog: hasWatchdog ?? seed % 5 < 2 });
        return play(world, story, cases);
      },
    );
  }
});
