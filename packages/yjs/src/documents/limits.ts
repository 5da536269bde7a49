export const MAX_LISTED_DOCUMENTS = 10_000;
/** In one tab. */
export const MAX_OPEN_DOCUMENTS = 1000;
/**
 * The open documents that stay connected. A Hocuspocus server closes a socket on which 100
 * documents are authenticating, and a browser allows about 200 sockets.
 */
export const MAX_CONNECTED_DOCUMENTS = 90;
/** The closed documents that sync at the same time. */
export const MAX_TURNS = 4;
export const MAX_DOCUMENT_BYTES = 32 * 2 ** 20;

/** How often a failed write is retried, and the leader looks for edits that no tab has reported. */
export const SWEEP_MS = 10_000;
