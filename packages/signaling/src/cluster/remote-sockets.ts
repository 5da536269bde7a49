import type { Effect } from '../hub/hub.ts';
import type { InstanceLink } from './instances.ts';
import type { SocketPayload } from './messages.ts';

interface RemoteSocket {
  readonly link: InstanceLink;
  readonly socket: number;
}

/** Sockets on other instances that belong to rooms owned by this one, keyed by `nameOf()`. */
export class RemoteSockets {
  readonly #remoteSockets = new Map<string, RemoteSocket>();
  readonly #send: (link: InstanceLink, payload: SocketPayload) => void;

  constructor(send: (link: InstanceLink, payload: SocketPayload) => void) {
    this.#send = send;
  }

  add(link: InstanceLink, socket: number): void {
    this.#remoteSockets.set(nameOf(link, socket), { link, socket });
  }

  remove(name: string): void {
    this.#remoteSockets.delete(name);
  }

  /** Removes all sockets of one instance and returns their names. */
  removeAll(of: InstanceLink): string[] {
    const names = [...this.#remoteSockets]
      .filter(([, { link }]) => link === of)
      .map(([name]) => name);
    for (const name of names) this.#remoteSockets.delete(name);
    return names;
  }

  /** Forwards an effect to the instance that has the socket. */
  forward(effect: Effect<string>): void {
    const remote = this.#remoteSockets.get(effect.socket);
    if (remote === undefined) return;
    if (effect.type === 'close') this.#remoteSockets.delete(effect.socket);
    this.#send(remote.link, { ...effect, socket: remote.socket });
  }
}

export const nameOf = ({ id }: InstanceLink, socket: number): string => `${id} ${socket}`;
