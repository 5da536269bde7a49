/** Why a link went down. `closed`: the other end closed it cleanly. */
export type LinkDownReason = 'closed' | 'failed' | 'replaced';

/**
 * What a transport knows about the node behind a link, beside the link itself. `gone`: proof that the node is
 * dead, as it has released its liveness lock. `unreachable`: the network does not reach the node, which is no proof of death. `away` and `present`:
 * whether the signaling server has a connection to the node, which proves nothing.
 */
export type Hint = 'gone' | 'unreachable' | 'away' | 'present';

/** Page lifecycle. */
export type Lifecycle =
  | 'freeze'
  | 'resume'
  | 'hidden'
  | 'visible'
  | 'pagehide'
  | 'pageshow'
  | 'online';

/** `control`: heartbeats and elections, which never wait behind application `data`. */
export type Lane = 'control' | 'data';

/**
 * `sent`: handed to the network. `queued`: accepted, but the link is over its buffer: slow down.
 * `dropped`: no such link, or its buffer is full; the message is lost.
 */
export type SendResult = 'sent' | 'queued' | 'dropped';
