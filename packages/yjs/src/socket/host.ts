import { Batcher } from './batcher.ts';
import { Connection, type ConnectionListener, type Target } from './connection.ts';
import { DROPPED, type Frame, type Reply, type Request, type Write } from './messages.ts';
import type { Client } from './protocols/protocol.ts';

/** Whether a reply has left. After `too-large`, another attempt would fail too. */
export type Delivery = 'sent' | 'lost' | 'too-large';

/** The leader's side: connects for the sockets of all pages, and replaces the connection when it must. */
export class Host {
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
   * A leader that wakes from a hang may find the last edits of a tab that has closed meanwhile. It therefore
   * passes frames on even if it no longer leads (Y37).
   */
  onRequest(member: string, id: number, request: Request, isLeader: boolean): void {
    const client = this.#clientsOf(member).find((each) => each.id === id);
    if (request.type === 'attach') {
      if (client) client.send({ type: 'accepted' });
      else if (isLeader) this.#attach(member, id, request);
    } else if (!client) {
      if (isLeader && request.type === 'write') this.#send(member, id, CLOSE);
    } else if (request.type === 'detach') this.#remove(client);
    else for (const write of request.writes) this.#write(client, write);
  }

  /** Closes a member's sockets, because it has gone or frames may have been lost. */
  drop(member: string): void {
    for (const client of this.#clientsOf(member)) client.evict(CLOSE);
  }

  /** Leadership has changed, so every socket attaches again. */
  retire(): void {
    for (const connection of this.#connections) connection.retire();
  }

  /**
   * Closes all connections now, and removes all cursors, because the other tabs may be closing too. Those that
   * stay announce theirs again as they move (Y36).
   *
   * @param self - This member.
   * @param reply - For the other members' sockets that are still attached.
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
      // A provider that had missed a frame would look synced, and stay behind.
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
    if (this.#clientsOf(member).length >= MAX_SOCKETS_PER_MEMBER)
      return client.evict({ type: 'unshare', reason: 'too-many' });
    if (this.#send(member, id, { type: 'accepted' }) !== 'sent') return;
    const open = this.#find('open');
    // A provider that has given up on a silent connection must not get the same one back.
    const canJoin = open && this.#target.protocol.admitsLatecomers && !open.isSilent;
    if (canJoin) open.add(client, { isMoved, isLate: true });
    else this.#connect(client)?.add(client, { isMoved });
  }

  /** Returns the connection that is being opened. The clients that need a new one at about the same time share it. */
  #connect(client: Client): Connection | undefined {
    const known = this.#find('connecting');
    if (known) return known;
    try {
      const connection = new Connection(this.#target, this.#listener);
      this.#connections = [...this.#live, connection];
      return connection;
    } catch {
      // The page's own WebSocket throws the same error, for example about mixed content, and reports it.
      client.evict({ type: 'unshare', reason: 'unknown-url' });
      return undefined;
    }
  }

  readonly #listener: ConnectionListener = {
    // A server can still refuse a connection that has opened, which must not affect the tabs that work (Y32).
    onOpen: (connection) =>
      this.#moveTo(connection, (client) => !client.isSynced || connection.clients.includes(client)),
    onSync: (connection) => this.#moveTo(connection, () => true),
    onClose: (connection, closure) => {
      for (const client of connection.clients)
        client.evict({ type: 'close', ...connection.closureFor(client, closure) });
    },
    renew: (client, frame) => {
      const connection = this.#connect(client);
      connection?.add(client, { isMoved: true });
      if (frame) connection?.fromClient(client, frame, null);
    },
  };

  #moveTo(connection: Connection, shouldMove: (client: Client) => boolean): void {
    const older = this.#connections.slice(0, this.#connections.indexOf(connection));
    for (const previous of older.filter(({ state }) => state === 'open'))
      for (const client of previous.clients.filter(shouldMove)) {
        connection.add(client, { isMoved: true });
        previous.release(client);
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
