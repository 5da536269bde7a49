import { versionOf } from '../tabs/contenders.mjs';

// `query` tells page.mjs what to run.
const withHeartbeat = (seconds) => ({
  label: `Trystero, ${seconds} s heartbeat timeout`,
  query: { contender: 'heartbeat', timeoutMs: 1000 * seconds },
});

/** These do the same job: they replace a host within seconds, however it fails. */
export const WITH_HEARTBEAT = [
  { label: 'Doyen', query: { contender: 'doyen' } },
  withHeartbeat(3),
  withHeartbeat(4),
  // This one takes as long as Doyen to replace a hung host, among three members and among two.
  {
    label: 'Trystero, tuned heartbeat',
    query: { contender: 'heartbeat', timeoutMs: 4500, aloneMs: 7500, isUnreliable: true },
  },
];

/** These wait until their library reports that a member has gone. */
export const WITHOUT_HEARTBEAT = [
  { label: `Trystero ${versionOf('trystero')}`, query: { contender: 'trystero' } },
  { label: `y-webrtc ${versionOf('y-webrtc')}`, query: { contender: 'y-webrtc' } },
];
