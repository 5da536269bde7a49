import {
  ABNORMAL_CLOSURE,
  type ClientMessage,
  DISCOVERY_CHANNEL,
  type DiscoveryMessage,
  type Envelope,
  holdLock,
  lockReleased,
  type ServerMessage,
} from './protocol.ts';

/** Sends a message on a stream. */
export type Send = (message: ClientMessage) => void;

let current: Promise<Link> | undefined;

/** Returns this page's or worker's link, and waits for a server if none is running. */
export function getLink(): Promise<Link> {
  current ??= connect();
  return current;
}

/** A client's connection to one run of the server. */
class Link {
  readonly serverId: string;
  /** Resolves when the server has died, which closes every stream. */
  readonly lost: Promise<void>;
  readonly #channel: BroadcastChannel;
  readonly #streams = new Map<number, (message: ServerMessage) => void>();
  #lastStreamId = 0;

  constructor(channel: BroadcastChannel, serverId: string) {
    this.serverId = serverId;
    this.#channel = channel;
    channel.onmessage = ({ data }) => this.#receive(data);
    this.lost = lockReleased(serverId).then(() => this.#end());
  }

  /** The server ends a stream with `response` or `close`. */
  openStream(onMessage: (message: ServerMessage) => void): Send {
    const streamId = ++this.#lastStreamId;
    this.#streams.set(streamId, onMessage);

    return (message) => {
      if (this.#streams.has(streamId)) this.#channel.postMessage({ streamId, message });
    };
  }

  #receive({ streamId, message }: Envelope<ServerMessage>): void {
    const onMessage = this.#streams.get(streamId);
    if (message.type === 'response' || message.type === 'close') this.#streams.delete(streamId);
    onMessage?.(message);
  }

  #end(): void {
    // This comes first, because a listener below may reconnect immediately.
    current = undefined;

    for (const streamId of this.#streams.keys()) {
      this.#receive({ streamId, message: { type: 'close', code: ABNORMAL_CLOSURE } });
    }
    this.#channel.close();
  }
}

async function connect(): Promise<Link> {
  const clientId = crypto.randomUUID();
  const release = await holdLock(clientId);
  const serverId = await findServer(clientId);

  const link = new Link(new BroadcastChannel(clientId), serverId);
  void link.lost.then(release);
  return link;
}

/** Resolves to the ID of the first server that accepts this client. */
function findServer(clientId: string): Promise<string> {
  const discovery = new BroadcastChannel(DISCOVERY_CHANNEL);
  const hello: DiscoveryMessage = { type: 'hello', clientId };
  discovery.postMessage(hello);

  return new Promise((resolve) => {
    discovery.onmessage = ({ data }: MessageEvent<DiscoveryMessage>) => {
      if (data.type === 'listening') {
        discovery.postMessage(hello);
      } else if (data.type === 'welcome' && data.clientId === clientId) {
        discovery.close();
        resolve(data.serverId);
      }
    };
  });
}
