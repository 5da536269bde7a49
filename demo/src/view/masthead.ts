import { byId } from './element.ts';

/** Copies the URL fragment to the header links so that they keep the room name. */
export function nameLinks(): void {
  byId<HTMLAnchorElement>('another-tab').href = location.href;
  for (const link of document.querySelectorAll<HTMLAnchorElement>('.other-page')) {
    link.hash = location.hash;
  }
}

/** Gives each added tab its own user. The tabs of one browser would otherwise all be the same player. */
export function inviteAsNewPlayer(): void {
  const invitation = byId<HTMLAnchorElement>('another-tab');
  invitation.href = location.href;
  const renew = () => {
    invitation.search = `?player=${Math.random().toString(36).slice(2, 10)}`;
  };
  for (const type of ['pointerdown', 'click']) invitation.addEventListener(type, renew);
}
