import type { ReactNode } from 'react';

/** Says that a field is full, because `maxLength` drops the rest of a paste without a sign. */
export function Limit({ text, maxLength }: { text: string; maxLength: number }): ReactNode {
  // One less, because a browser does not keep half of an emoji.
  const isFull = text.length >= maxLength - 1;
  return (
    <small className="limit" aria-live="polite">
      {isFull && `${maxLength} characters at most`}
    </small>
  );
}
