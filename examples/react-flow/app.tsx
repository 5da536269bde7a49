import { useRoom, useRoomUnreachable } from '@doyen/react/room';
import { ReactFlowProvider } from '@xyflow/react';
import { useState } from 'react';
import { Controls } from '../poker/controls.tsx';
import { Invitation } from '../poker/invitation.tsx';
import { network } from '../seats/offline-switch.ts';
import { joinBoard } from './board.ts';
import { Canvas } from './canvas.tsx';
import { TypingContext } from './card.tsx';
import type { Options } from './model.ts';
import { People } from './people.tsx';
import { Problems } from './problems.tsx';
import { loadName } from './saved-name.ts';
import { reportRollbacks } from './undone.ts';
import type { Board } from './use-flow.ts';
import { type Undone, useReporting, useUndone } from './use-undone.ts';

export interface AppProps extends Omit<Options, 'cluster'> {
  name: string;
  invitation?: string;
  /** Whether this is a frame beside the board's creator, who may join a moment later. */
  isFrame?: boolean;
}

const UNREACHABLE = 'A device is asleep or offline, or a network blocks WebRTC.';

/** Closing unmounts the board, which leaves the room. The rest of the page keeps running. */
export function App(props: AppProps) {
  const [phase, setPhase] = useState<'open' | 'closed' | 'reopened'>('open');
  const name = loadName() ?? props.name;
  // Kept here, because an edit can still be refused while its board is closing.
  // The key has only a part of the secret, which is not enough to join.
  const undone = useUndone(`${props.secret.slice(0, 8)}/${props.user ?? ''}`);
  if (phase !== 'closed') {
    return (
      <OpenBoard
        {...props}
        name={name}
        undone={undone}
        isReopened={phase === 'reopened'}
        onClose={() => setPhase('closed')}
      />
    );
  }
  return (
    <div className="card notice" role="status">
      <h2>{name} has left</h2>
      <p className="quiet">Anyone who is still here carries on with a new host.</p>
      <button
        ref={takeLostFocus}
        type="button"
        className="button primary"
        onClick={() => setPhase('reopened')}
      >
        Rejoin
      </button>
    </div>
  );
}

/** Focuses an element that has replaced the focused one, unless this person is busy elsewhere. */
function takeLostFocus(element: HTMLElement | null): void {
  if (document.hasFocus() && document.activeElement === document.body) element?.focus();
}

type OpenBoardProps = AppProps & { undone: Undone; isReopened: boolean; onClose: () => void };

function OpenBoard({
  name,
  invitation,
  isFrame = false,
  undone,
  isReopened,
  onClose,
  ...settings
}: OpenBoardProps) {
  const joined = useRoom('board', async (options) => {
    const room = await joinBoard({ ...settings, ...options }, name);
    reportRollbacks(room, undone.report);
    return room;
  });
  const board = useReporting(joined, undone);
  const [isTyping, setTyping] = useState(false);
  const [isOffline, setOffline] = useState(network.isOffline);
  if (!board?.preview.isSeeded) return <Waiting board={board} isFrame={isFrame} />;
  return (
    <>
      <section
        ref={isReopened ? takeLostFocus : null}
        className="card sheet"
        aria-label="Shared board"
        tabIndex={-1}
      >
        <header>
          <People board={board} />
          <Status {...board} isTyping={isTyping} isOffline={isOffline} />
        </header>
        <Problems board={board} undone={undone} />
        <ReactFlowProvider>
          <TypingContext value={setTyping}>
            <Canvas board={board} />
          </TypingContext>
        </ReactFlowProvider>
      </section>
      <Controls
        node={board.room.node}
        self="This device"
        hint={board.unreachable > 0 ? UNREACHABLE : 'The board survives all three.'}
        onClose={onClose}
        onSwitch={setOffline}
      />
      {invitation && (
        <Invitation
          link={invitation}
          hint="Anyone with this link can edit. No server stores the board."
        />
      )}
    </>
  );
}

/** Stands in for a board that this device does not have, so that there is nothing to edit. */
function Waiting({ board, isFrame }: { board: Board | null; isFrame: boolean }) {
  const isUnreachable = useRoomUnreachable('board') > 0;
  // A saved copy from an earlier wait is empty too, but somebody may be here by now.
  const isAlone = board?.isReady && !board.error && (isUnreachable || !isFrame);
  const reason = isUnreachable
    ? `Waiting for the others, who cannot be reached yet… ${UNREACHABLE}`
    : 'Joining the board…';

  return (
    <div className="card notice" role="status">
      {isAlone ? (
        <>
          <h2>Nobody who has this board {isUnreachable ? 'can be reached' : 'is online'}</h2>
          <p className="quiet">
            {isUnreachable && UNREACHABLE} Keep this page open, and the board will appear as soon as
            someone who has it connects.
          </p>
          {!isFrame && (
            <a className="button primary" href={location.pathname + location.search}>
              Start a new board
            </a>
          )}
        </>
      ) : (
        (board?.error?.message ?? reason)
      )}
    </div>
  );
}

const STATUSES = {
  connecting: 'Reconnecting…',
  connected: 'Connected',
  provisional: 'Working apart',
  closed: 'Disconnected',
};

type StatusProps = Board & { isTyping: boolean; isOffline: boolean };

/** A member that is alone misses nobody when it goes offline, so its `status` stays `connected`. */
function Status({ status, pending, preview, isTyping, isOffline }: StatusProps) {
  const progress = pending > 0 ? 'Saving…' : 'Saved';
  return (
    <p className="quiet">
      {count(preview.cards, 'card')}, {count(preview.edges, 'arrow')} ·{' '}
      {isTyping ? 'Editing…' : progress} ·{' '}
      <span role="status">{isOffline ? 'Offline' : STATUSES[status]}</span>
    </p>
  );
}

function count(items: object, noun: string): string {
  const { length } = Object.keys(items);
  return `${length} ${noun}${length === 1 ? '' : 's'}`;
}
