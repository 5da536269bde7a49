import { useRoom, useRoomUnreachable } from '@doyen/react/room';
import { ReactFlowProvider } from '@xyflow/react';
import { useState } from 'react';
import { Controls } from '../poker/controls.tsx';
import { Invitation } from '../poker/invitation.tsx';
import { joinBoard } from './board.ts';
import { Canvas } from './canvas.tsx';
import type { Options } from './model.ts';
import { People } from './people.tsx';
import { loadName } from './saved-name.ts';
import { watchUndone } from './undone.ts';
import type { Board } from './use-flow.ts';

export type AppProps = Omit<Options, 'cluster'> & { name: string; invitation?: string };

/** Closing unmounts the board, which leaves the room. The rest of the page keeps running. */
export function App(props: AppProps) {
  const [isClosed, setClosed] = useState(false);
  const name = loadName() ?? props.name;
  if (!isClosed) return <OpenBoard {...props} name={name} onClose={() => setClosed(true)} />;
  return (
    <div className="card notice" role="status">
      <h2>{name} has left</h2>
      <p className="quiet">Anyone who is still here carries on with a new host.</p>
      <button type="button" className="button primary" onClick={() => setClosed(false)}>
        Rejoin
      </button>
    </div>
  );
}

function OpenBoard({ name, invitation, onClose, ...settings }: AppProps & { onClose: () => void }) {
  const [undone, setUndone] = useState<string[]>([]);
  const board = useRoom('board', async (options) => {
    const room = await joinBoard({ ...settings, ...options }, name);
    watchUndone(room, (message) => setUndone((all) => [...all, message]));
    return room;
  });
  if (!board?.preview.isSeeded) return <Waiting board={board} />;
  return (
    <>
      <section className="card sheet" aria-label="Shared board">
        <header>
          <People board={board} />
          <Status {...board} />
        </header>
        <Problems error={board.error} undone={undone} onDismiss={() => setUndone([])} />
        <ReactFlowProvider>
          <Canvas board={board} />
        </ReactFlowProvider>
      </section>
      <Controls
        node={board.room.node}
        self="This device"
        hint="The board survives all three."
        onClose={onClose}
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

interface ProblemsProps {
  error: Error | undefined;
  undone: readonly string[];
  onDismiss: () => void;
}

function Problems({ error, undone, onDismiss }: ProblemsProps) {
  const [dismissed, setDismissed] = useState<Error>();
  const isShown = error && error !== dismissed;
  const text = [...new Set(isShown ? [...undone, error.message] : undone)].join(' ');
  const dismiss = () => {
    setDismissed(error);
    onDismiss();
  };
  return (
    <div className="problems">
      <p className="error" role="alert">
        {text}
      </p>
      <button type="button" className="button small" hidden={!text} onClick={dismiss}>
        Dismiss
      </button>
    </div>
  );
}

/** Stands in for a board that this device does not have, so that there is nothing to edit. */
function Waiting({ board }: { board: Board | null }) {
  const unreachable = useRoomUnreachable('board');
  const reason =
    unreachable > 0 ? 'Waiting for the others, who cannot be reached yet…' : 'Joining the board…';

  return (
    <div className="card notice" role="status">
      {/* A saved copy from an earlier wait is empty too, but somebody may be here by now. */}
      {board?.isReady && !board.error ? (
        <>
          <h2>Nobody who has this board {unreachable > 0 ? 'can be reached' : 'is online'}</h2>
          <p className="quiet">
            Keep this page open, and the board will appear as soon as one of them connects.
          </p>
          <a className="button primary" href={location.pathname + location.search}>
            Start a new board
          </a>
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

function Status({ status, pending, preview }: Board) {
  return (
    <p className="quiet">
      {count(preview.cards, 'card')}, {count(preview.edges, 'arrow')} ·{' '}
      {pending > 0 ? 'Saving…' : 'Saved'} · <span role="status">{STATUSES[status]}</span>
    </p>
  );
}

function count(items: object, noun: string): string {
  const { length } = Object.keys(items);
  return `${length} ${noun}${length === 1 ? '' : 's'}`;
}
