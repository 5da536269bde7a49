import { byId } from './element.ts';

/** Copies the URL fragment to the header links so that they keep the room name. */
export function nameLinks(): void {
  byId<HTMLAnchorElement>('another-tab').href = location.href;
  for (const link of document.querySelectorAll<HTMLAnchorElement>('.other-page')) {
    link.hash = location.hash;
  }
}
