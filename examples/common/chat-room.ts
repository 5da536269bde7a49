import { randomUUID } from 'node:crypto';
import type { IncomingMessage, RequestListener } from 'node:http';

export interface Draft {
  readonly topic: string;
  readonly text: string;
}

export interface Message extends Draft {
  /** Increases with each message. */
  readonly seq: number;
}

/** Selects a topic's messages whose `seq` is greater than `after`. */
export interface Cursor {
  readonly topic: string;
  readonly after: number;
}

/** Stands in for the database and login behind each chat server. It knows nothing about tabs. */
export class ChatRoom {
  /** The user who is currently logged in. */
  user = 'ada';
  /** Whether the user may read a topic, and post to it. */
  mayRead = async (_topic: string) => true;
  /** Called with each new message, whatever its topic. */
  onPost: ((message: Message) => void) | undefined;
  readonly #history = new Map<string, Message>();
  readonly #readers = new Set<{ topic: string; deliver: (message: Message) => void }>();
  #token: string | undefined;
  #oldestCursor = 0;

  /** Stores and delivers a message, unless its ID shows that it is a retry. */
  post(id: string, { topic, text }: Draft): void {
    if (this.#history.has(id)) return;
    const message = { topic, text, seq: this.#history.size + 1 };
    this.#history.set(id, message);
    this.onPost?.(message);
    for (const reader of this.#readers) if (reader.topic === topic) reader.deliver(message);
  }

  /**
   * Delivers the messages after a cursor and then new ones, until the returned function is called.
   */
  subscribe(cursor: Cursor, deliver: (message: Message) => void): () => void {
    for (const message of this.read(cursor)) deliver(message);
    const reader = { topic: cursor.topic, deliver };
    this.#readers.add(reader);
    return () => this.#readers.delete(reader);
  }

  /**
   * Rejects new connections until their browser logs in. Before the first call, anyone may connect.
   */
  expireToken(): void {
    this.#token = randomUUID();
  }

  /** Stops replaying the messages so far, as a server does when it trims its log. */
  expireCursors(): void {
    this.#oldestCursor = this.lastSeq;
  }

  readonly logIn: RequestListener = (_request, response) => {
    response.writeHead(204, { 'set-cookie': `token=${this.#token}; Path=/; HttpOnly` }).end();
  };

  accepts({
    url = '',
    headers: { cookie = '' },
  }: Pick<IncomingMessage, 'url' | 'headers'>): boolean {
    // A tab that the previous user has left open must not continue with the next user's cookie.
    const expected = new URLSearchParams(url.split('?')[1]).get('user');
    if (expected !== null && expected !== this.user) return false;
    return !this.#token || cookie.split('; ').includes(`token=${this.#token}`);
  }

  /** Whether this log has issued the cursor, and still has everything that follows it. */
  canReplay(after: number): boolean {
    return after >= this.#oldestCursor && after <= this.lastSeq;
  }

  read({ topic, after }: Cursor): Message[] {
    return [...this.#history.values()].filter((m) => m.topic === topic && m.seq > after);
  }

  get lastSeq(): number {
    return this.#history.size;
  }

  /** The topic of each subscription. */
  get subscriptions(): string[] {
    return [...this.#readers].map(({ topic }) => topic).sort();
  }
}
