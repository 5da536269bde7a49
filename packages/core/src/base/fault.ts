/**
 * The `code` of a `fault` event: a problem that the node survives. Each entry gives the cause, then
 * the remedy.
 *
 * Election and membership:
 * - `duplicate-id`: two nodes use the same id. Give each node its own.
 * - `election-mismatch`: another node uses a different election, so the two refuse each other. Pass
 *   the same `election` everywhere.
 * - `other-version`: another node runs an incompatible version of Doyen. Reload or upgrade the
 *   older one.
 * - `callback-failed`: `minEpoch()` or the tiebreaker threw or returned something invalid, and is
 *   called again. Check the `cause`, because the node cannot lead until `minEpoch()` answers.
 * - `epoch-out-of-reach`: an implausibly high epoch was ignored. Check the system clock, and the
 *   value held by the fence or store.
 * - `no-leader`: a `quorum()` cluster stays without a leader. Restore the voters that the message
 *   names. If enough are reachable, their stores or links may be too slow, so raise `stickyMs`.
 * - `work-failed`: `lead()` work threw, or one of its fences could not be opened. It runs again
 *   after a backoff. Check the `cause`.
 * - `work-blocked`: this member wants the job, but the leader cannot hand over to it, and does not
 *   run the job itself. Provide what the message names, or give the job a cluster of its own. A new
 *   member also emits it while it waits to hear whether another one runs the job, and an older one
 *   while the job keeps failing on a higher `version`.
 * - `work-stuck`: `lead()` work from an earlier term has not settled, so it cannot run in this one.
 *   Make it return when `term.signal` aborts.
 * - `leader-stalled`: this member lost leadership because its thread was blocked or suspended.
 *   Unless a debugger or system sleep caused that, move long synchronous work to a worker, or raise
 *   the option that the message names.
 * - `internal-error`: a part of Doyen failed, and was skipped. Report the message and the `cause`
 *   as a bug.
 *
 * Storage:
 * - `storage-failed`: a store or IndexedDB threw or timed out, and is retried. Check the `cause` if
 *   it persists, because a node can neither vote nor start a term while its `store` fails. A
 *   page that cannot store its room's `user` keeps a temporary one until it reloads.
 * - `storage-corrupt`: stored data is unreadable. If it is the node's own record, the node fails.
 *   Inspect it, then join again with an empty store.
 * - `storage-conflict`: another node wrote the same record, so this one fails. Run only one node
 *   per id and store.
 *
 * Services and shared resources:
 * - `service-failed`: a factory threw, timed out or called `fail()`. Check the `cause`, or raise
 *   `openTimeoutMs`.
 * - `service-slow`: a factory has not resolved after 10 s, or 40% of `openTimeoutMs` if that is
 *   longer. Check what it is waiting for.
 * - `invalid-value`: a published value or an event could not be decoded here, or a presence update
 *   was too large, so it was dropped. Use plain data, and keep presence within 8 KiB.
 *
 * Replicated states:
 * - `timer-failed`: an action that `call.after()` scheduled threw, and changed nothing. Check the
 *   `cause`.
 * - `migration-failed`: `migrate()` failed, so this member cannot use the state. Fix the `cause`.
 * - `outdated-version`: a newer member has migrated the state, or newer code or a newer release of
 *   Doyen wrote the stored data, which is kept. Reload or upgrade this member.
 * - `awaiting-server`: this page cannot act until the room's `server` answers, because it has no
 *   copy or has a newer `version`. Check that the server is reachable and up to date.
 * - `members-untrusted`: this page uses `signaling`, so peers can forge its calls, although the
 *   room's server expects to know who called. Remove `signaling` if actions check roles, and
 *   otherwise set `trustMembers: true` on the server.
 * - `copy-too-large`: an unused room's server has refused a device's copy of more than 6 MiB, so
 *   only its logged calls are replayed. Return less from actions, because a copy includes
 *   undelivered results.
 *
 * Browser:
 * - `no-web-locks`: Web Locks are unavailable, so failover after a crash takes seconds. Serve the
 *   page over HTTPS. In Lockdown Mode this is expected, and also in Node, where you should call
 *   `leave()` before a thread exits.
 * - `no-worker-timers`: the timer worker was blocked, so hidden pages are throttled. Allow
 *   `worker-src blob:` and the Trusted Types policy `doyen`, or call `setTimerWorker()`.
 *
 * Transports:
 * - `transport-failed`: a transport, a Web Lock or a BroadcastChannel failed, and the node carries
 *   on. Check the message if it persists, and leave locks named `doyen/…` alone.
 * - `links-exhausted`: the transport reached `maxLinks`. Raise it, or use smaller clusters.
 * - `peer-unauthenticated`: a peer did not prove that it knows the `secret`, and was refused. If it
 *   is one of yours, give it the same secret.
 * - `websocket-unreachable`: the connection failed, and is retried. Check the URL and the network.
 * - `websocket-refused`: the other end refused the connection. The message has the reason, such as
 *   the `secret`, the token or the origin. It also reports a URL in a list that leads to different
 *   replicas.
 * - `signaling-unreachable`: the signaling server cannot be reached, and is retried. Check that it
 *   is running, and check the URL and the network.
 * - `signaling-refused`: the signaling server refused this node, which retries unless it was
 *   removed. The message has the reason, such as its token, its origin or a limit.
 * - `access-denied`: the server has denied two tokens in a row, or the page's `user` or origin, so
 *   this node is offline. If its login was denied, it also runs no `lead()` work. Ask the user to
 *   sign in, or correct the option that the message names. The node keeps retrying, and emits this
 *   for each denial.
 * - `peer-unreachable`: a peer is in the room, but no WebRTC link comes up. The message names the
 *   cause, such as a missing TURN server.
 * - `ice-servers-failed`: the source of STUN and TURN servers failed and is retried, TURN rejected
 *   its credentials, `iceTransportPolicy: 'relay'` got no TURN server, or a public signaling server
 *   names none. Check the source of the list.
 *
 * Third-party transports prefix their own codes with their name, as in `mqtt:broker-unreachable`.
 */
export type FaultCode =
  | 'duplicate-id'
  | 'election-mismatch'
  | 'other-version'
  | 'callback-failed'
  | 'epoch-out-of-reach'
  | 'no-leader'
  | 'work-failed'
  | 'work-blocked'
  | 'work-stuck'
  | 'leader-stalled'
  | 'internal-error'
  | 'storage-failed'
  | 'storage-corrupt'
  | 'storage-conflict'
  | 'service-failed'
  | 'service-slow'
  | 'invalid-value'
  | 'timer-failed'
  | 'migration-failed'
  | 'outdated-version'
  | 'awaiting-server'
  | 'members-untrusted'
  | 'copy-too-large'
  | 'no-web-locks'
  | 'no-worker-timers'
  | 'transport-failed'
  | 'links-exhausted'
  | 'peer-unauthenticated'
  | 'websocket-unreachable'
  | 'websocket-refused'
  | 'signaling-unreachable'
  | 'signaling-refused'
  | 'access-denied'
  | 'peer-unreachable'
  | 'ice-servers-failed'
  | `${string}:${string}`;
