import type { SyncServer } from '../../socket/servers.ts';

/** Watches the frames that the user's tabs send, which contain each typed word as plain text. */
export class Wire {
  readonly #frames: Buffer[] = [];
  #lostWord: string | undefined;

  constructor(server: SyncServer) {
    server.intercept = (socket, serve) => {
      serve();
      const emit = socket.emit.bind(socket);
      let isBroken = false;
      socket.emit = (type: string, ...args: unknown[]) => {
        if (type !== 'message') return emit(type, ...args);
        const frame = Buffer.from(args[0] as ArrayBuffer);
        this.#frames.push(frame);
        isBroken ||= this.#lostWord !== undefined && frame.includes(this.#lostWord);
        return isBroken || emit(type, ...args);
      };
      return false;
    };
  }

  /** From the frame with this word on, a socket stays open but delivers nothing to the server. */
  breakAt(word: string): void {
    this.#lostWord = word;
  }

  /** Later frames break no more sockets. Those that are broken stay so. */
  stopBreaking(): void {
    this.#lostWord = undefined;
  }

  /** How many frames had this word, including those that were lost. */
  countOf(word: string): number {
    return this.#frames.filter((frame) => frame.includes(word)).length;
  }
}
