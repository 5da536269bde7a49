import { type RoomSnapshot, useNow } from '@doyen/react/room';
import { useLayoutEffect } from 'react';
import { DECK, type PokerRoom, ROUND_MS, type Round, type Story } from './poker.ts';
import { restButtons, usePress } from './use-press.ts';

export type Poker = RoomSnapshot<PokerRoom>;

export function Table(poker: Poker) {
  const { round, stories } = poker.preview;
  const story = stories.find(({ id, estimate }) => (round ? id === round.story : !estimate));
  const stage = round?.isRevealed ? 'Cards on the table' : round ? 'Now estimating' : 'Up next';
  return (
    <>
      <div className="headline">
        <div>
          <p className="eyebrow">{story ? stage : 'All estimated'}</p>
          <h2>{story?.title ?? 'Add a story to continue'}</h2>
        </div>
        {round && !round.isRevealed && <Countdown room={poker.room} endsAt={round.endsAt} />}
      </div>
      <div className="felt">
        <Players {...poker} />
        <div className="moves">{story && <Moves {...poker} story={story} />}</div>
      </div>
      <Hand {...poker} />
    </>
  );
}

function Countdown({ room, endsAt }: { room: PokerRoom; endsAt: number }) {
  const leftMs = Math.max(0, endsAt - useNow(room));
  const seconds = Math.ceil(Math.min(leftMs, ROUND_MS) / 1000);
  return (
    <div className="countdown" role="timer" aria-label={`${seconds} seconds left`}>
      <svg viewBox="0 0 36 36" aria-hidden="true">
        <circle cx="18" cy="18" r="16" />
        <circle
          cx="18"
          cy="18"
          r="16"
          pathLength={ROUND_MS}
          strokeDasharray={`${leftMs} ${ROUND_MS}`}
        />
      </svg>
      {seconds}
    </div>
  );
}

function Players({ preview: { players, round }, online, user, isReady }: Poker) {
  // A saved copy does not say who is online, and the table would look deserted.
  const isPresent = (id: string) => !isReady || online.includes(id);
  const seated = Object.keys(players).filter((id) => isPresent(id) || round?.votes[id]);
  return (
    <ul className="players" aria-label="Players">
      {seated.map((id) => {
        const vote = round?.votes[id];
        const face = !vote ? 'empty' : round.isRevealed ? 'up' : 'down';
        const label = { empty: 'No vote', down: 'Voted', up: `${vote} points` }[face];
        return (
          <li key={id}>
            <span className={`playing-card ${face}`} role="img" aria-label={label}>
              {face === 'up' && vote}
            </span>
            <span className="name">{players[id]}</span>
            <small>{id === user ? 'you' : !isPresent(id) && 'away'}</small>
          </li>
        );
      })}
    </ul>
  );
}

function Moves({
  preview: { round },
  actions,
  story: { id: story, estimate: was },
}: Poker & { story: Story }) {
  const press = usePress();
  // biome-ignore lint/correctness/useExhaustiveDependencies: Another player's move replaces the buttons too.
  useLayoutEffect(restButtons, [round?.id, round?.isRevealed]);

  if (round && !round.isRevealed) {
    return (
      <button
        type="button"
        className="button gold"
        disabled={Object.keys(round.votes).length === 0}
        {...press(() => actions.reveal(round.id))}
      >
        Reveal cards
      </button>
    );
  }
  const points = round && medianOf(round.votes);
  return (
    <>
      {points && (
        <button
          type="button"
          className="button gold"
          {...press(() => actions.accept({ story, round: round.id, points, was }))}
        >
          Accept {points} {points === 1 ? 'point' : 'points'}
        </button>
      )}
      <button
        type="button"
        className={points ? 'button' : 'button gold'}
        {...press(() => actions.start({ story, after: round?.id ?? null }))}
      >
        {round ? 'Vote again' : 'Start voting'}
      </button>
    </>
  );
}

function Hand({ preview: { round }, actions, user }: Poker) {
  return (
    <fieldset className="hand" disabled={!round || round.isRevealed}>
      <legend className="quiet">Your estimate</legend>
      {DECK.map((points) => (
        <button
          key={points}
          type="button"
          className="playing-card"
          aria-pressed={round?.votes[user] === points}
          onClick={() => round && actions.vote({ round: round.id, points })}
        >
          {points}
        </button>
      ))}
    </fieldset>
  );
}

/** The higher of the two middle votes, so that the result is always a card. */
function medianOf(votes: Round['votes']): number | undefined {
  const sorted = Object.values(votes).sort((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)];
}
