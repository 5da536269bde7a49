import { site } from '#site';
import type { Pair } from './pair.ts';
import { nameOfMember } from './seat.ts';

const KEEP_TYPING = 'Keep typing. Your edits merge when the socket is back.';
/** A leader closes its old socket a second after it reconnects, and may reconnect twice. */
const BRIEF_OVERLAP_MS = 4_000;

/** Says what has just happened, and what to look at or try next. */
export function newsOf(pair: Pair): [headline: string, detail: string] {
  const { editors, incident, leader, server } = pair;

  if (server.status === 'unreachable') {
    return ['The demo’s server is gone.', `${site.remedy} This page keeps your text.`];
  }
  if (server.status === 'restarting') return ['The server is restarting…', KEEP_TYPING];
  if (editors.some(({ provider }) => !provider.shouldConnect)) {
    return ['The document is too large for this server.', 'Put another #name in the address.'];
  }
  if (!leader) return ['Electing a leader…', ''];

  const name = nameOfMember(leader);
  if (!pair.isConnected) return [`${name} is connecting…`, KEEP_TYPING];

  const [headline, detail] = outcomeOf(incident, name);
  if ((server.report?.sockets ?? 0) <= 1) return [headline, detail];

  const isSplit = pair.others.length === 0 && pair.overlapMs > BRIEF_OVERLAP_MS;
  if (isSplit) return [headline, 'Browsers that cannot reach each other have one socket each.'];
  return [headline, 'Sockets overlap briefly when an editor comes or goes.'];
}

function outcomeOf(incident: Pair['incident'], leader: string): [string, string] {
  switch (incident?.type) {
    case 'restart':
      return [
        `The server restarted. ${leader} reconnected.`,
        'It came back empty, and the editors restored the text.',
      ];
    case 'failover':
      return [
        `${leader} took over from ${nameOfMember(incident.from)}.`,
        'The socket moved, and typing goes on.',
      ];
    default:
      return [
        `${leader} leads, and holds the socket.`,
        'Type in either editor, then try to break it.',
      ];
  }
}
