// An action changes the page immediately, so the second click of a double click would hit whichever
// button has taken the first one's place.
import { useSyncExternalStore } from 'react';

const DOUBLE_CLICK_MS = 500;

const listeners = new Set<() => void>();
let isResting = false;
let timer: ReturnType<typeof setTimeout> | undefined;

/** Returns a function that creates a button's props. After a press, all such buttons rest briefly. */
export function usePress() {
  const isDisabled = useSyncExternalStore(subscribe, () => isResting);
  return (act: () => unknown) => ({
    // Unlike `disabled`, this keeps the keyboard focus.
    'aria-disabled': isDisabled,
    onClick() {
      if (isResting) return;
      restButtons();
      act();
    },
  });
}

export function restButtons(): void {
  setResting(true);
  clearTimeout(timer);
  timer = setTimeout(() => setResting(false), DOUBLE_CLICK_MS);
}

function setResting(value: boolean): void {
  isResting = value;
  for (const listener of listeners) listener();
}

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}
