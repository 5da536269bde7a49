import { Batcher } from './batcher.ts';
import { Connection, type ConnectionListener, type Target } from './connection.ts';
import { DROPPED, type Frame, type Reply, type Request, type Write } from './messages.ts';
import type { Client } from './protocols/protocol.ts';

/** The result of sending a message to a member. After `too-large`, a retry would fail too. */
export type Delivery = 'sent' | 'lost' | 'too-large';

/**
 * The leader's side of a group. It opens the real connection on behalf of every page's sockets, and
 * moves them to a new one when a socket cannot use the current one.
 */
export class Multiplexer {
  readonly #target: Target;
  readonly #send: (member: string, id: number, reply: Reply) => Delivery;
  readonly #nextTask: (callback: () => void) => void;
  /** Oldest first. Several are open only while the server has not accepted the newer ones. */
  #connections: Connection[] = [];

  constructor(
    target: Target,
    send: (member: string, id: number, reply: Reply) => Delivery,
    nextTask: (callback: () => void) => void,
  ) {
    this.#target = target;
    this.#send = send;
    this.#nextTask = nextTask;
  }

  /**
   * A leader that wakes from a hang may find the last edits of a tab that has closed meanwhile. It
   * therefore passes frames on even if it no longer leads (Y37).
   */
  onRequest(member: string, id: number, request: Request, isLeader: boolean): void {
    const client = this.#clientsOf(member).find((each) => each.id === id);
    switch (request.type) {
      case 'attach':
        // A page repeats this request until it gets a reply, and to have its writes confirmed.
        if (client) client.send({ type: 'accepted' });
        else if (isLeader) this.#attach(member, id, request);
        return;
      case 'detach':
        if (client) this.#remove(client);
        return;
      case 'write':
        if (client) {
          for (const write of request.writes) this.#write(client, write);
        } else if (isLeader) {
          // The page has missed that its socket was dropped, and its edits would be lost silently.
          this.#send(member, id, CLOSE);
        }
    }
  }

  /** Closes a member's sockets, because it has gone or frames may have been lost. */
  drop(member: string): void {
    for (const client of this.#clientsOf(member)) client.evict(CLOSE);
  }

  /**
   * Retires all connections after a change of leadership, which makes every socket attach again.
   */
  retire(): void {
    for (const connection of this.#connections) connection.retire();
  }

  /**
   * Closes all connections now, and removes all cursors, because the other tabs may be closing too.
   * Those that stay announce theirs again as they move (Y36).
   *
   * @param self - This member's id.
   * @param reply - Sent to the other members' sockets that are still attached.
   */
  close(self: string, reply: Reply): void {
    for (const client of this.#clientsOf(self)) this.#remove(client);
    for (const connection of this.#connections.splice(0)) {
      const isInUse = connection.state === 'connecting' || connection.state === 'open';
      connection.removeAllCursors();
      connection.close();
      if (isInUse) for (const client of connection.clients) client.send(reply);
    }
  }

  has(member: string): boolean {
    return this.#clientsOf(member).length > 0;
  }

  #write(client: Client, { connection, frame, farewell }: Write): void {
    const target = this.#connections.find(({ number }) => number === connection);
    target?.fromClient(client, frame, farewell);
  }

  #createClient(member: string, id: number): Client {
    const send = (reply: Reply): void => {
      const delivery = this.#send(member, id, reply);
      if (delivery === 'too-large') client.evict({ type: 'unshare', reason: delivery });
      // Close the socket, or its provider would keep reporting `synced` without the lost frame.
      else if (delivery === 'lost') client.evict(CLOSE);
    };

    // Each of the server's frames arrives in a task of its own, so a microtask would collect none.
    const batcher = new Batcher<Frame>(
      (frames) => send({ type: 'message', frames }),
      this.#nextTask,
    );

    const client: Client = {
      member,
      id,
      isSynced: false,
      deliver: (frame) => batcher.add(frame, frame),
      send: (reply) => {
        batcher.flush();
        send(reply);
      },
      evict: (reply) => {
        batcher.flush();
        this.#remove(client);
        this.#send(member, id, reply);
      },
    };
    return client;
  }

  #attach(member: string, id: number, { isMoved }: { readonly isMoved: boolean }): void {
    const client = this.#createClient(member, id);
    if (this.#clientsOf(member).length >= MAX_SOCKETS_PER_MEMBER) {
      client.evict({ type: 'unshare', reason: 'too-many' });
      return;
    }
    if (this.#send(member, id, { type: 'accepted' }) !== 'sent') return;

    const open = this.#find('open');
    // A provider that has given up on a silent connection must not get the same one back.
    const canJoin = open && this.#target.protocol.admitsLatecomers && !open.isSilent;
    if (canJoin) open.add(client, { isMoved, isLate: true });
    else this.#connect(client)?.add(client, { isMoved });
  }

  /**
   * Returns the connection that is being opened. The clients that need a new one at about the same
   * time share it.
   */
  #connect(client: Client): Connection | undefined {
    const known = this.#find('connecting');
    if (known) return known;

    try {
      const connection = new Connection(this.#target, this.#listener);
      this.#connections = [...this.#live, connection];
      return connection;
    } catch {
      // Make the client fall back to a plain WebSocket. That throws the same error, for example
      // about mixed content, in the page that asked for the socket.
      client.evict({ type: 'unshare', reason: 'unknown-url' });
      return undefined;
    }
  }

  readonly #listener: ConnectionListener = {
    // A server can still refuse a connection after it has opened. To protect the clients that have
    // synced on an older one, they move only once the server syncs, unless they asked to (Y32).
    onOpen: (connection) =>
      this.#moveTo(connection, (client) => !client.isSynced || connection.clients.includes(client)),
    onSync: (connection) => this.#moveTo(connection, () => true),
    onClose: (connection, closure) => {
      for (const client of connection.clients) {
        client.evict({ type: 'close', ...connection.closureFor(client, closure) });
      }
    },
    renew: (client, frame) => {
      const connection = this.#connect(client);
      connection?.add(client, { isMoved: true });
      if (frame) connection?.fromClient(client, frame, null);
    },
  };

  /** Moves the clients that `shouldMove` selects from all older open connections to this one. */
  #moveTo(connection: Connection, shouldMove: (client: Client) => boolean): void {
    const older = this.#connections.slice(0, this.#connections.indexOf(connection));
    for (const previous of older.filter(({ state }) => state === 'open')) {
      for (const client of previous.clients.filter(shouldMove)) {
        connection.add(client, { isMoved: true });
        previous.release(client);
      }
    }
  }

  #remove(client: Client): void {
    for (const connection of this.#live) connection.remove(client);
  }

  #clientsOf(member: string): Client[] {
    const all = new Set(this.#live.flatMap(({ clients }) => clients));
    return [...all].filter((client) => client.member === member);
  }

  #find(state: Connection['state']): Connection | undefined {
    return this.#connections.find((connection) => connection.state === state);
  }

  get #live(): Connection[] {
    return this.#connections.filter(({ state }) => state !== 'closed');
  }
}

const CLOSE: Reply = { type: 'close', ...DROPPED };
const MAX_SOCKETS_PER_MEMBER = 64;
