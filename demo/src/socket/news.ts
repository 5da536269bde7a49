import { site } from '#site';
import type { Cluster, Incident } from './cluster.ts';
import type { MemberState } from './member.ts';

const NO_LOCKS = 'Plain HTTP has no Web Locks, so noticing a lost leader takes seconds.';
const HUNG_SOCKET = 'The hung tab’s socket is ignored, and closes when it wakes up.';

/** Says what has just happened, and what to look at or try next. */
export function newsOf(cluster: Cluster): [headline: string, detail: string] {
  const { incident, leader, server, others } = cluster;
  const nameOf = ({ id, name }: MemberState) =>
    others.some((other) => other.id === id) ? `${name} in the other tab` : name;

  if (server.status === 'unreachable')
    return ['The demo’s server is gone.', `${site.remedy} This page keeps trying.`];
  if (server.status === 'restarting')
    return ['The server is restarting…', 'The leader retries with backoff.'];
  if (incident && !incident.outcome && incident.cause !== 'restart')
    return [`${nameOf(incident.victim)} ${incident.cause}…`, whileWaiting(incident)];
  if (!leader) return ['Electing a leader…', navigator.locks ? '' : NO_LOCKS];
  if (!leader.isReady) return [`${nameOf(leader)} is connecting…`, 'It retries with backoff.'];
  // A real tab that closes, or another browser's restart of the server, makes an incident old news.
  if (incident?.outcome?.leader.id !== leader.id || incident.outcome.leader.since !== leader.since)
    return plainNews(cluster, nameOf(leader));

  const { cause, victim, outcome } = incident;
  const duration = formatDuration(outcome.ms);
  if (cause === 'restart')
    return [
      `The server restarted. ${nameOf(leader)} was back in ${duration}.`,
      'That expired the cursors, so each tab loaded a new snapshot.',
    ];
  if (victim.id === leader.id) {
    return [
      `${nameOf(victim)} came back before anyone took over.`,
      cause === 'hung' && navigator.locks
        ? 'A leader that has replaced a hung one gets more time.'
        : '',
    ];
  }
  return [
    `${nameOf(victim)} ${cause}. ${nameOf(leader)} took over in ${duration}.`,
    cause === 'hung' && server.report?.sockets.includes(victim.id)
      ? HUNG_SOCKET
      : 'Each tab resumed from its own cursor.',
  ];
}

/** For whatever no incident explains, as in a tab that opened after one. */
function plainNews({ server, members, others }: Cluster, leader: string): [string, string] {
  const sockets = server.report?.sockets ?? [];
  if (sockets.length === 1)
    return [`${leader} leads, and holds the only socket.`, 'Try to break it.'];

  const hasHungOwner = [...members.map(({ state }) => state), ...others].some(
    ({ id, status }) => status === 'hung' && sockets.includes(id),
  );
  return [`${leader} leads.`, hasHungOwner ? HUNG_SOCKET : 'Try to break it.'];
}

function whileWaiting({ cause }: Incident): string {
  if (cause === 'closed') return '';
  if (!navigator.locks) return NO_LOCKS;
  if (cause === 'crashed') return '';
  return 'The others wait in case it is only busy, and longer after each hang in a row.';
}

function formatDuration(ms: number): string {
  return ms < 1000 ? `${ms} ms` : `${(ms / 1000).toFixed(1)} s`;
}
