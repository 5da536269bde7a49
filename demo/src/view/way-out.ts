import { AddressError } from '../address.ts';
import { byId, html } from './element.ts';
import { explain } from './explain.ts';

/** Says in `element` why the page could not start, and offers something else to try. */
export function showWayOut(element: Element, error: unknown): void {
  // Another tab would fail too. Hiding its link also makes last-address.ts forget the address.
  byId('another-tab').hidden = true;

  const attributes = { class: 'button primary way-out' };
  const control =
    error instanceof AddressError
      ? html('a', { ...attributes, href: location.pathname }, 'Open the public room')
      : html('button', { ...attributes, type: 'button' }, 'Try again');
  if (control instanceof HTMLButtonElement) control.onclick = () => location.reload();
  element.replaceChildren(explain(error), control);
}
