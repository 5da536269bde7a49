import { site } from '#site';
import type { Pair } from './pair.ts';
import { holdingOf, nameOf } from './seat.ts';

type News = [headline: string, detail: string];

const KEEP_TYPING = 'Keep typing. Your edits are uploaded when it is back.';
const LIST = new Intl.ListFormat('en');

/** Says what has just happened, and what to look at or try next. */
export function newsOf(pair: Pair): News {
  const { incident, leader, server, snapshot } = pair;

  if (server.status === 'unreachable') {
    return ['The demo’s server is gone.', `${site.remedy} This browser keeps your notes.`];
  }
  if (server.status === 'restarting') return ['The server is restarting…', KEEP_TYPING];
  if (!snapshot) return ['Starting…', ''];
  if (pair.network.isOffline) {
    const [headline, detail] = offlineNewsOf(pair, snapshot.notUploaded);
    return [`${failoverOf(pair)} ${headline}`.trim(), detail];
  }

  const { notUploaded, notDownloaded, refused } = snapshot;
  if (refused.length > 0) {
    return [`${subject(refused)} too large for this server.`, 'Put another #name in the address.'];
  }

  const waiting = notUploaded.filter((note) => !pair.isOpen(note));
  const hasWork = pair.hasOpenNote || notUploaded.length + notDownloaded.length > 0;
  if (hasWork && !leader) return ['Electing a leader…', ''];
  if (hasWork && leader?.sockets === 0) return [`${nameOf(leader)} is connecting…`, ''];
  if (leader && waiting.length > 0) {
    return [`${nameOf(leader)} is uploading ${LIST.format(waiting)}…`, ''];
  }

  if (incident?.type === 'upload') {
    const them = incident.notes.length === 1 ? 'it' : 'them';
    return [
      `${nameOf(incident.by)} uploaded ${LIST.format(incident.notes)}.`,
      `No editor had ${them} open.`,
    ];
  }
  if (!leader || !hasWork) {
    return ['Every note is closed and uploaded.', 'That needs no socket. Open a note to go on.'];
  }

  const name = nameOf(leader);
  switch (incident?.type) {
    case 'restart':
      return [
        `The server restarted. ${name} reconnected.`,
        'It forgot your edits, so the leader sends them again.',
      ];
    case 'failover':
      return [failoverOf(pair), 'Syncing goes on from there.'];
    default:
      return [`${name} leads, and ${holdingOf(leader)}.`, 'Go offline, then edit a note.'];
  }
}

/** Returns an empty string unless the latest incident is a failover that has ended. */
function failoverOf({ incident, leader }: Pair): string {
  if (incident?.type !== 'failover' || !leader) return '';
  return `${nameOf(leader)} took over from ${nameOf(incident.from)}.`;
}

/** Leads the visitor through the story, one step at a time. */
function offlineNewsOf(pair: Pair, notUploaded: readonly string[]): News {
  if (notUploaded.length === 0) {
    return ['You are offline.', 'Edit a note. The editors still see each other’s edits.'];
  }

  const headline = `Offline. ${subject(notUploaded)} not uploaded.`;
  const open = notUploaded.filter((note) => pair.isOpen(note));
  if (open.length > 0) return [headline, `Now close ${LIST.format(open)} in every editor.`];
  return [headline, 'Now go online, and watch the server’s count.'];
}

function subject(notes: readonly string[]): string {
  return `${LIST.format(notes)} ${notes.length === 1 ? 'is' : 'are'}`;
}
