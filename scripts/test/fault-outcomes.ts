// A temporary fault has a temporary effect. Each code names its outcome, and the test that shows
// it.
import type { FaultCode } from '../../packages/core/src/base/fault.ts';
import type { ClientErrorCode } from '../../packages/signaling/src/client/events.ts';
import type { ProviderFaultCode } from '../../packages/yjs/src/provider/fault.ts';

/** There is no third kind: nothing may look healthy and stay idle after the cause has gone. */
export interface Outcome {
  readonly kind: 'recovers' | 'fails';
  /** Relative to `packages/`. */
  readonly file: string;
  readonly title: string;
}

/** It carries on despite the fault, or works again once the cause is gone. */
const recovers = (file: string, title: string): Outcome => ({ kind: 'recovers', file, title });
/** The node, resource or operation ends in a state that the application can see. */
const fails = (file: string, title: string): Outcome => ({ kind: 'fails', file, title });

export const NODE_FAULTS: Record<Exclude<FaultCode, `${string}:${string}`>, Outcome> = {
  'duplicate-id': fails(
    'core/test/cases.test.ts',
    'M18: one of two live nodes with the same id fails with duplicate-id, without affecting others',
  ),
  'election-mismatch': recovers(
    'core/test/node/node.test.ts',
    'E12: reports an election mismatch and waits',
  ),
  'other-version': recovers(
    'core/test/machine/other-version.test.ts',
    'M11: a peer that had another wire version becomes a member once it is upgraded',
  ),
  'callback-failed': recovers(
    'core/test/rules/min-epoch.test.ts',
    'E14a: the cluster elects a leader once minEpoch works',
  ),
  'epoch-out-of-reach': recovers(
    'core/test/rules/epochs.test.ts',
    'E11: an implausible minEpoch is ignored and reported',
  ),
  'no-leader': recovers(
    'core/test/quorum/lost-voters.test.ts',
    'Q15: names the unreachable voters once per outage, and recovers when they return',
  ),
  'work-failed': recovers(
    'core/test/jobs/jobs.test.ts',
    'J1: runs again after a short outage, on the same member',
  ),
  'work-blocked': recovers(
    'core/test/jobs/jobs.test.ts',
    'J2c: a member whose job is vetoed is told why, and runs it once that is fixed',
  ),
  'leader-stalled': recovers(
    'core/test/jobs/blocking.test.ts',
    'J7: reports how long it was blocked, and follows its successor',
  ),
  'work-stuck': recovers(
    'core/test/service/failures.test.ts',
    'L18: a node whose earlier work is stuck reports it and yields until the work settles',
  ),
  'internal-error': recovers(
    'core/test/node/handover.test.ts',
    'A5: a feature whose %s() throws is reported, and %s leads',
  ),
  'storage-failed': recovers(
    'core/test/rules/stored-epochs.test.ts',
    'E22: a failed first read is retried',
  ),
  'storage-corrupt': fails(
    'core/test/mesh/kept-epoch.test.ts',
    'E22b: unrecognized store contents fail the node and are not overwritten',
  ),
  'storage-conflict': fails(
    'core/test/quorum/storage.test.ts',
    'Q1, E22b: a conflicting write to its record fails the voter',
  ),
  'service-failed': recovers(
    'core/test/service/failures.test.ts',
    'L6: a member whose factory failed earlier gets another turn',
  ),
  'service-slow': recovers(
    'core/test/service/failures.test.ts',
    'L6: a factory that never resolves is replaced in a cluster of %i',
  ),
  'invalid-value': recovers(
    'core/test/shared/events-failover.test.ts',
    'H15: an event that a tab cannot deserialize is a gap in that tab only',
  ),
  'timer-failed': recovers(
    'room/test/replicated/timers.test.ts',
    'R10: timers run in order for their caller, and one that throws is reported once',
  ),
  'migration-failed': fails(
    'room/test/replicated/versions.test.ts',
    'R14: a failed migration changes nothing and can be fixed (%s)',
  ),
  'awaiting-server': recovers(
    'room/test/replicated/server.test.ts',
    'D22a: newcomers wait for the server, say why, and enter when it returns',
  ),
  'members-untrusted': recovers(
    'room/test/replicated/named-users.test.ts',
    'D30: a page with signaling reports a server that does not trust it, until that is corrected',
  ),
  'copy-too-large': recovers(
    'room/test/replicated/server-load.test.ts',
    'D23a: a copy that is too large is reported on both sides, and its calls are replayed',
  ),
  'outdated-version': recovers(
    'room/test/replicated/versions.test.ts',
    'R14: a rolled-back deploy leaves the state intact for the next one',
  ),
  'no-web-locks': recovers(
    'core/test/tabs/browser/browser.test.ts',
    'B6: an insecure page elects a leader without locks, reports a fault, and rejects tabKey()',
  ),
  'no-worker-timers': recovers(
    'core/test/tabs/system-browser.test.ts',
    'B3: a worker that failed to start is tried again later',
  ),
  'transport-failed': recovers(
    'core/test/tabs/foreign-code.test.ts',
    'B5: a tab whose lock requests failed for a while leads afterward',
  ),
  'links-exhausted': recovers(
    'webrtc/test/native/links.test.ts',
    'W5: stops connecting at maxLinks, reports it once, and resumes when a link ends',
  ),
  'peer-unauthenticated': recovers(
    'webrtc/test/native/secret.test.ts',
    'W6: rejects and reports a peer with a different secret',
  ),
  'websocket-unreachable': recovers(
    'core/test/websocket/websocket.test.ts',
    'W8: a lost link reconnects and reports one fault',
  ),
  'websocket-refused': recovers(
    'core/test/websocket/websocket.test.ts',
    'W8: a dialer that was refused connects once the listener has room',
  ),
  'signaling-unreachable': recovers(
    'webrtc/test/native/links.test.ts',
    'W5: reports an unreachable server once and keeps retrying until it finds its peers',
  ),
  'access-denied': recovers(
    'room/test/access/access.ts',
    'W19b: a denied member is cut off, and its calls merge once it is admitted',
  ),
  'signaling-refused': recovers(
    'webrtc/test/native/links.test.ts',
    'W5: a node that the server has refused joins once its token is accepted',
  ),
  'peer-unreachable': recovers(
    'webrtc/test/native/links.test.ts',
    'W5: reports an unreachable peer once until it connects',
  ),
  'ice-servers-failed': recovers(
    'webrtc/test/native/links.test.ts',
    'W5: an iceServers() failure does not prevent local links',
  ),
};

export const PROVIDER_FAULTS: Record<ProviderFaultCode, Outcome> = {
  malformed: recovers(
    'yjs/test/hostile.test.ts',
    'Y5: random bytes cause a fault and change nothing',
  ),
  'apply-failed': recovers(
    'yjs/test/provider.test.ts',
    'Y5b: a throwing observer does not stop syncing',
  ),
  // The edit stays in this document only.
  'too-large': fails(
    'yjs/test/provider.test.ts',
    'Y5: a document that does not fit into a message is a fault, not an exception',
  ),
};

export const SIGNALING_ERRORS: Record<ClientErrorCode, Outcome> = {
  bad_message: fails(
    'signaling/test/hosts/contract.ts',
    'S8, S10: malformed messages get bad_message, and the third closes with 4400',
  ),
  unsupported: recovers(
    'signaling/test/hub-limits.test.ts',
    'S10: an unknown type gets unsupported and never closes the socket',
  ),
  no_such_peer: recovers(
    'signaling/test/hub.test.ts',
    'S21: does not queue signals for an away peer',
  ),
  rate_limited: recovers(
    'signaling/test/hub-limits.test.ts',
    'S10: retrying after the delay in rate_limited succeeds',
  ),
  too_large: fails(
    'signaling/test/client.test.ts',
    'S10: rejects oversized signals locally to avoid being disconnected',
  ),
  // The client's state is `failed`. `webrtc()` then retries: see `signaling-refused`.
  unauthorized: fails(
    'signaling/test/client.test.ts',
    'S22: close codes 1003, 1008, 4400, 4401 and 4409 are fatal, and all others are retried',
  ),
  room_full: recovers(
    'signaling/test/hosts/contract.ts',
    'S10, S22: a client reports a full room and joins when a slot opens',
  ),
  token_failed: recovers(
    'signaling/test/client.test.ts',
    'S22: reports a token() failure and retries',
  ),
  socket_blocked: fails(
    'signaling/test/client.test.ts',
    'S22: fails permanently if the page blocks the socket',
  ),
};
