/** Why a link went down. `closed`: the other end closed it cleanly. */
export type LinkDownReason = 'closed' | 'failed' | 'replaced';

/**
 * What a transport knows about a peer, apart from the state of its link.
 *
 * - `gone`: it released its liveness lock, which proves that it is dead.
 * - `unreachable`: there is no network path to it, but it may be alive.
 * - `away`, `present`: whether it is connected to the signaling server. This proves nothing.
 */
export type Hint = 'gone' | 'unreachable' | 'away' | 'present';

/** A change in the page's lifecycle or connectivity. */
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
