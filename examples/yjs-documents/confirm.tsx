import { type ReactNode, useEffect, useId, useRef } from 'react';

interface Props {
  action: string;
  onConfirm: () => void;
  onCancel: () => void;
  children: ReactNode;
}

/** Asks a question. `confirm()` would block this tab, which may be the one that syncs. */
export function Confirm({ action, onConfirm, onCancel, children }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const id = useId();
  useEffect(() => dialog.current?.showModal(), []);

  return (
    <dialog ref={dialog} aria-labelledby={id} onClose={onCancel}>
      <div id={id}>{children}</div>
      <form method="dialog">
        <button type="submit">Cancel</button>
        {/* The second half of the double click that has opened the dialog is not an answer. */}
        <button type="button" onClick={({ detail }) => detail < 2 && onConfirm()}>
          {action}
        </button>
      </form>
    </dialog>
  );
}
