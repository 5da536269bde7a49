/** Counts what pages do, in a browser or in Node. */
export class Activity {
  #counts = { ...NOTHING };

  /** Returns the counts since the previous call. */
  take() {
    const counts = this.#counts;
    this.#counts = { ...NOTHING };
    return counts;
  }

  /** Returns a subclass of `WebSocket` whose instances are counted. */
  watchSockets(WebSocket) {
    const count = (name) => this.#counts[name]++;
    return class extends WebSocket {
      constructor(...args) {
        super(...args);
        count('opened');
        this.addEventListener('close', () => count('closed'));
        this.addEventListener('message', () => count('received'));
      }

      send(data, ...rest) {
        count('sent');
        // Keepalives are text, whereas heartbeats and calls are binary frames.
        if (typeof data !== 'string') count('frames');
        super.send(data, ...rest);
      }
    };
  }

  /**
   * Counts the updates in which the room is not `connected`, or has fewer than `size` users online.
   */
  watchRoom(room, size) {
    room.subscribe(() => {
      if (room.status !== 'connected') this.#counts[room.status] += 1;
      if (room.online.length < size) this.#counts.absences += 1;
    });
  }
}

const NOTHING = {
  opened: 0,
  closed: 0,
  sent: 0,
  received: 0,
  frames: 0,
  connecting: 0,
  provisional: 0,
  absences: 0,
};
