/**
 * With `?player=`, a tab is a user of its own, with its own saved copy, like another device. This
 * is that user, or `undefined` for the browser's usual one.
 */
export const player: string | undefined = readPlayer();

function readPlayer(): string | undefined {
  const url = new URL(location.href);
  if (!url.searchParams.has('player')) return undefined;

  // A link has no name in it, so that each tab that opens it is somebody else.
  if (!url.searchParams.get('player')) {
    url.searchParams.set('player', randomId());
    history.replaceState(history.state, '', url);
  }

  // Otherwise someone who is sent this tab's address would take its seat.
  return `${url.searchParams.get('player')}@${browserId()}`;
}

function browserId(): string {
  try {
    localStorage['player-browser'] ??= randomId();
    return localStorage['player-browser'];
  } catch {
    // Storage is blocked, so a reload takes a new seat.
    return randomId();
  }
}

function randomId(): string {
  return Math.random().toString(36).slice(2, 10);
}
