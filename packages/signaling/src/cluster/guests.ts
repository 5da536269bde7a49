import type { Effect } from '../hub/hub.ts';
import type { Link } from './instances.ts';
import type { SocketNews } from './messages.ts';

interface Guest {
  readonly link: Link;
  readonly socket: number;
}

/** Sockets on other instances that belong to rooms owned by this one, keyed by `nameOf()`. */
export class Guests {
  readonly #guests = new Map<string, Guest>();
  readonly #send: (link: Link, news: SocketNews) => void;

  constructor(send: (link: Link, news: SocketNews) => void) {
    this.#send = send;
  }

  add(link: Link, socket: number): void {
    this.#guests.set(nameOf(link, socket), { link, socket });
  }

  remove(name: string): void {
    this.#guests.delete(name);
  }

  /** Removes all sockets of one instance and returns their names. */
  removeAll(of: Link): string[] {
    const names = [...this.#guests].filter(([, { link }]) => link === of).map(([name]) => name);
    for (const name of names) this.#guests.delete(name);
    return names;
  }

  /** Forwards an effect to the instance that has the socket. */
  tell(effect: Effect<string>): void {
    const guest = this.#guests.get(effect.socket);
    if (guest === undefined) return;
    if (effect.type === 'close') this.#guests.delete(effect.socket);
    this.#send(guest.link, { ...effect, socket: guest.socket });
  }
}

export const nameOf = ({ id }: Link, socket: number): string => `${id} ${socket}`;
