/**
 * Drops the second click of a double click on a button, unless it has `data-repeatable`. By then,
 * the first click may have reversed the button, or moved another one under the pointer.
 */
export function ignoreDoubleClicks(): void {
  const onClick = (event: MouseEvent): void => {
    const button = (event.target as Element).closest('button:not([data-repeatable])');
    if (button && event.detail > 1) event.stopPropagation();
  };
  addEventListener('click', onClick, { capture: true });
}
