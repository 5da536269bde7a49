import { defineRoom, joinRoom, type RoomOptions } from '@doyen/room';

export const DECK = [1, 2, 3, 5, 8, 13, 21];
export const ROUND_MS = 60_000;

export interface Story {
  id: string;
  title: string;
  estimate: number | null;
}

export interface Round {
  id: string;
  story: string;
  endsAt: number;
  isRevealed: boolean;
  /** Points, by user. */
  votes: Record<string, number>;
}

interface Acceptance {
  story: string;
  round: string;
  points: number;
  /** The story's estimate as the caller sees it. */
  was?: number | null;
}

interface Poker {
  /** Names, by user. */
  players: Record<string, string>;
  stories: Story[];
  round: Round | null;
}

const initial: Poker = {
  players: {},
  stories: [
    { id: 'passkeys', title: 'Sign in with a passkey', estimate: null },
    { id: 'export', title: 'Export a report as CSV', estimate: null },
    { id: 'search', title: 'Search across projects', estimate: null },
  ],
  round: null,
};

export type PokerRoom = Awaited<ReturnType<typeof joinPoker>>;
type Settings = Omit<RoomOptions<Poker, never>, 'initial' | 'actions' | 'overwrite'>;
export type PokerOptions = Settings & { secret: string };

export const joinPoker = (options: PokerOptions) => joinRoom({ ...options, ...definition });

// Every input names its story or round, so a call that is replayed after a merge cannot hit
// another.
const definition = defineRoom({
  initial,
  // The first three replace a round that timers and other votes keep changing, so they check for
  // conflicts themselves. The others are idempotent: it is no conflict if the other side has done
  // the same.
  overwrite: ['start', 'reveal', 'accept', 'sit', 'moveToTop'],
  actions: {
    sit(poker, name: string, call) {
      poker.players[call.from.user] = name;
    },
    add(poker, title: string, call) {
      poker.stories.push({ id: call.id, title, estimate: null });
    },
    moveToTop(poker, story: string) {
      const moved = storyOf(poker, story);
      poker.stories = [moved, ...poker.stories.filter(({ id }) => id !== story)];
    },
    remove(poker, story: string, call) {
      poker.stories = poker.stories.filter(({ id }) => id !== story);
      if (poker.round?.story !== story) return;
      poker.round = null;
      call.cancel('reveal');
    },
    start(poker, { story, after }: { story: string; after: string | null }, call) {
      const { id } = storyOf(poker, story);
      if (poker.round && poker.round.id !== after) throw new Error('Another round has started.');
      const endsAt = call.now + ROUND_MS;
      poker.round = { id: call.id, story: id, endsAt, isRevealed: false, votes: {} };
      call.cancel('reveal');
      call.after(ROUND_MS, 'reveal', call.id);
    },
    vote(poker, { round, points }: { round: string; points: number }, call) {
      if (poker.round?.id !== round || poker.round.isRevealed)
        throw new Error(
          'Your vote was for a round that has ended, or that another one has replaced.',
        );
      poker.round.votes[call.from.user] = points;
    },
    reveal(poker, round: string) {
      if (poker.round?.id === round) poker.round.isRevealed = true;
    },
    accept(poker, { story, round, points, was = null }: Acceptance) {
      const accepted = storyOf(poker, story);
      const isOver = poker.round?.id !== round;
      if (isOver && poker.round?.story === story)
        throw new Error(`The others are voting on "${accepted.title}" again.`);
      if (accepted.estimate !== was && accepted.estimate !== points)
        throw new Error(`The others have estimated "${accepted.title}" differently.`);
      accepted.estimate = points;
      if (!isOver) poker.round = null;
    },
  },
});

function storyOf({ stories }: Poker, id: string): Story {
  const story = stories.find((each) => each.id === id);
  if (!story) throw new Error('That story has been removed.');
  return story;
}
