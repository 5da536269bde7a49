import { Alarm } from '@doyen/core/internal';
import * as decoding from 'lib0/decoding';
import { reportThrown } from '../../base/guard-listeners.ts';
import { outdatedHocuspocusError } from '../../base/outdated-hocuspocus.ts';
import type { Frame } from '../messages.ts';
import {
  AUTH,
  AWARENESS,
  type Client,
  type Head,
  isAnswer,
  isCustom,
  type Protocol,
  QUERY_AWARENESS,
  type RoutedConnection,
  type Router,
  SYNC,
  tryToRead,
  writeFrame,
} from './protocol.ts';

const CLOSE = 7;

/**
 * Hocuspocus multiplexes many documents over one connection. Each frame starts with a document's
 * address, and the server authorizes and answers each address separately (Y34).
 */
export const HOCUSPOCUS: Protocol = {
  name: 'hocuspocus',
  isAddressed: true,
  admitsLatecomers: true,
  standardTypes: [SYNC, AWARENESS, AUTH, QUERY_AWARENESS, CLOSE],
  closeType: CLOSE,
  isRefusal,
  checkSent: reportIfOutdated,
  createRouter: (connection) => new AddressRouter(connection),
};

/**
 * Passes each frame of the server to the client that holds its address. It never relays between
 * clients, because a tab that the server has refused could then edit through another.
 */
class AddressRouter implements Router {
  readonly #connection: RoutedConnection;
  readonly #holders = new Map<string, Client>();
  /**
   * The addresses that have been closed, and cannot be reused on this connection. The server closes
   * an address asynchronously, so it could end the session of the next client that opened it.
   */
  readonly #closed = new Set<string>();
  /**
   * A server that shuts down closes each document, and keeps its sockets. It would never exit if a
   * tab that has joined since then opened a document on one.
   */
  #mayBeStopping = false;
  #receivedCount = 0;

  constructor(connection: RoutedConnection) {
    this.#connection = connection;
  }

  fromClient(client: Client, frame: Frame, head: Head | null): void {
    const connection = this.#connection;
    if (!head) {
      connection.write(frame);
      return;
    }

    const { address, type } = head;
    // The server also routes `name\0session` to a provider of `name` that has no
    // `sessionAwareness`.
    const holder = this.#holders.get(address) ?? this.#holders.get(address.split('\0')[0] ?? '');
    if (holder && holder !== client) {
      client.evict({ type: 'unshare', reason: 'address-in-use' });
      return;
    }

    if (type === CLOSE) {
      this.#close(address);
      return;
    }
    const isSpent = this.#closed.has(address) || this.#closed.size >= MAX_CLOSED_ADDRESSES;
    if (!holder && (isSpent || (this.#mayBeStopping && connection.isLate(client)))) {
      connection.renew(client, isCustom(HOCUSPOCUS, head) ? frame : undefined);
      return;
    }

    this.#holders.set(address, client);
    if (type === AUTH && connection.isLate(client)) this.#awaitReply(client);
    connection.write(frame);
  }

  fromServer(frame: Frame, head: Head | null): void {
    const connection = this.#connection;
    this.#receivedCount += 1;

    // The server's ping has no address.
    if (!head) {
      for (const client of connection.clients) connection.deliver(client, frame);
      return;
    }

    const holder = this.#holders.get(head.address);
    if (!holder) return;
    if (head.type === CLOSE) this.#mayBeStopping = true;

    // A client that joined an open connection is judged by that connection's cookie, which may
    // predate the user's login. Retry on a new connection before passing on a restriction.
    if (connection.isLate(holder) && (isRefusal(head) || isReadOnlyGrant(head))) {
      connection.renew(holder);
      return;
    }

    if (isAnswer(head)) holder.isSynced = true;
    connection.deliver(holder, frame);
  }

  leave(client: Client): void {
    for (const [address, holder] of this.#holders) if (holder === client) this.#close(address);
  }

  /**
   * Moves a client to a new connection if the server stays silent after its login. The connection
   * that it joined may be dead, and a provider that has never received a message does not time out.
   */
  #awaitReply(client: Client): void {
    const count = this.#receivedCount;
    new Alarm(() => {
      const hasReceivedNothing = count === this.#receivedCount;
      if (hasReceivedNothing) this.#connection.renew(client);
    }, REPLY_MS);
  }

  #close(address: string): void {
    if (!this.#holders.delete(address)) return;
    this.#closed.add(address);
    this.#connection.write(
      writeFrame(HOCUSPOCUS, { address, type: CLOSE, body: new Uint8Array() }),
    );
  }
}

/**
 * Since version 4, a provider sends its version after its token. An older one's frames still pass,
 * because dropping them would lose edits.
 */
function reportIfOutdated({ type, body }: Head): void {
  if (hasReportedOutdated || type !== AUTH || body[0] !== TOKEN) return;

  const endsAfterToken = tryToRead(body.subarray(1), (decoder) => {
    decoding.readVarString(decoder);
    return !decoding.hasContent(decoder);
  });
  if (!endsAfterToken) return;

  hasReportedOutdated = true;
  reportThrown(outdatedHocuspocusError('sharedSocket()'));
}

/** A provider logs in again on every connection, which would flood the console. */
let hasReportedOutdated = false;

function isRefusal({ type, body }: Head): boolean {
  return type === AUTH && body[0] === PERMISSION_DENIED;
}

function isReadOnlyGrant({ type, body }: Head): boolean {
  if (type !== AUTH || body[0] !== AUTHENTICATED) return false;
  return tryToRead(body.subarray(1), decoding.readVarString) === 'readonly';
}

const TOKEN = 0;
const PERMISSION_DENIED = 1;
const AUTHENTICATED = 2;
const REPLY_MS = 3000;
const MAX_CLOSED_ADDRESSES = 1024;
