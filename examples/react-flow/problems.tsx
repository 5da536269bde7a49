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
  const count = undone.calls.length + (isShown ? 1 : 0);

  return (
    <div className="problems nokey" role="alert" tabIndex={-1}>
      {/* A long list scrolls, and nothing else would show that it goes on. */}
      {count > 1 && <strong>{count} notices</strong>}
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

function Button({ label, onClick }: { label: string; onClick: () => void }) {
  const onFirstClick = ({ detail, currentTarget }: MouseEvent) => {
    // The second click of a double click would hit the next notice, which has moved up by then.
    if (detail > 1) return;
    // The button is about to go. In a `nokey` element, Backspace does not delete the selected card.
    currentTarget.closest<HTMLElement>('.problems')?.focus({ preventScroll: true });
    onClick();
  };
  return (
    <button type="button" className="button small" onClick={onFirstClick}>
      {label}
    </button>
  );
}
