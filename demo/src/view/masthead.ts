import { site } from '#site';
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
  invitation.search = '?player';
}

/** Returns this page's address for other devices, or `undefined` if they cannot join. */
export async function invitationLink(): Promise<string | undefined> {
  if (!site.linkForOthers) return undefined;

  // If the server has gone, a saved room should still open.
  const link = new URL(await site.linkForOthers().catch(() => location.href));
  link.search = '';
  return link.href;
}
