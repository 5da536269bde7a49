import { joinRoom, type Room } from '../../../src/index.ts';

const app = {
  /** The signal of each call of `joinRoom()`. */
  signals: [] as (AbortSignal | undefined)[],
  rooms: [] as Room<object>[],
  notices: [] as string[],
  /** Makes the sockets that are open now lose whatever the page sends. */
  cutSockets() {
    for (const socket of sockets) socket.send = () => undefined;
  },
  /**
   * Reports a change of visibility in this task. A real one takes too long to hit a given moment.
   */
  pretend(state: DocumentVisibilityState) {
    Object.defineProperties(document, {
      hidden: { value: state === 'hidden', configurable: true },
      visibilityState: { value: state, configurable: true },
    });
    document.dispatchEvent(new Event('visibilitychange'));
  },
};

const sockets: WebSocket[] = [];
globalThis.WebSocket = class extends WebSocket {
  constructor(url: string | URL) {
    super(url);
    sockets.push(this);
  }
};

const recordedJoin: typeof joinRoom = (options) => {
  app.signals.push(options.signal);
  return joinRoom(options);
};

// What the snippet imports or leaves to the application.
Object.assign(globalThis, {
  app,
  joinRoom: recordedJoin,
  showRoom: (room: Room<object>) => app.rooms.push(room),
  notify: (message: string) => app.notices.push(message),
});
