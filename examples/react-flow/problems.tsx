import { type MouseEvent, useState } from 'react';
import { explainRefusal } from './refusal.ts';
import type { Board } from './use-flow.ts';
import { keyOf, type Undone } from './use-undone.ts';

/** Shows each edit that was refused, until its author applies it anyway or dismisses it. */
export function Problems({ board, undone }: { board: Board; undone: Undone }) {
  const { error, preview, actions } = board;
  const [dismissed, setDismissed] = useState<Error>();
  // What remains are the room's own problems, such as a full disk.
  const isShown = error && 'code' in error && !undone.wasReported(error) && error !== dismissed;

  return (
    <div className="problems" role="alert">
      {isShown && (
        <div>
          <p>{error.message}</p>
          <Button label="Dismiss" onClick={() => setDismissed(error)} />
        </div>
      )}
      {undone.calls.map((call) => {
        const { text, anyway } = explainRefusal(call, preview);
        const apply = () => {
          undone.dismiss(call);
          anyway?.apply(actions);
        };
        return (
          <div key={keyOf(call)}>
            <p>{text}</p>
            {anyway && <Button label={anyway.label} onClick={apply} />}
            <Button label="Dismiss" onClick={() => undone.dismiss(call)} />
          </div>
        );
      })}
    </div>
  );
}

/** With `nokey`, React Flow ignores a Backspace here, which would delete the selected card. */
function Button({ label, onClick }: { label: string; onClick: () => void }) {
  // The second click of a double click would hit the next notice, which has moved up by then.
  const onFirstClick = ({ detail }: MouseEvent) => detail < 2 && onClick();
  return (
    <button type="button" className="button small nokey" onClick={onFirstClick}>
      {label}
    </button>
  );
}
