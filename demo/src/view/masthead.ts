import { byId } from './element.ts';

/** Makes "Open another tab" open this room. */
export function nameLinks(): void {
  byId<HTMLAnchorElement>('another-tab').href = location.href;
}

/**
 * Gives each added tab its own user. The tabs of one browser would otherwise all be the same
 * player.
 */
export function inviteAsNewPlayer(): void {
  const invitation = byId<HTMLAnchorElement>('another-tab');
  invitation.href = location.href;
  const renew = () => {
    invitation.search = `?player=${Math.random().toString(36).slice(2, 10)}`;
  };
  for (const type of ['pointerdown', 'click']) invitation.addEventListener(type, renew);
}
