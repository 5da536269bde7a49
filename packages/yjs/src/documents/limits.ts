export const MAX_LISTED_DOCUMENTS = 10_000;
/** In one tab. */
export const MAX_OPEN_DOCUMENTS = 1000;
/**
 * The open documents that stay connected. A Hocuspocus server closes a socket on which 100
 * documents are authenticating, and a browser allows about 200 sockets.
 */
export const MAX_CONNECTED_DOCUMENTS = 90;
/** With y-websocket, no turn starts while this many documents have a socket. */
export const MAX_SOCKETS = 180;
/** The closed documents that upload at the same time. As many can download. */
export const MAX_TURNS = 4;
/** A larger upload gets a socket of its own, where it can neither delay nor break the others. */
export const LARGE_BYTES = 2 ** 17;
export const MAX_DOCUMENT_BYTES = 32 * 2 ** 20;

/** How often a failed write is retried, and the leader looks for edits that no tab has reported. */
export const SWEEP_MS = 10_000;
