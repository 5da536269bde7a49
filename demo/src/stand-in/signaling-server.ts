// The hub is not a public API, so the demo imports it from the package's sources.
import { earlyHelloOf, roomOf } from '../../../packages/signaling/src/hub/gate.ts';
import { type Effect, Hub, resolveLimits } from '../../../packages/signaling/src/hub/hub.ts';
import { sha256 } from '../../../packages/signaling/src/protocol/sha256.ts';
import type { Backend, Reply, ServerSocket, SocketListener } from '../../backend/backend.d.ts';

const SWEEP_MS = 1_000;
/** All members are in one browser, so they need no STUN server, which would be a third party's. */
const VERDICT = { isAllowed: true, iceServers: [] };

const now = () => performance.now();

/** Runs the hub of `@doyen/signaling`, which its Node and Cloudflare servers also run. */
export class SignalingServer implements Backend {
  readonly path = '/v1/';
  readonly #hub = new Hub<ServerSocket>({
    limits: resolveLimits(),
    randomId: () => sha256(crypto.randomUUID()).slice(0, 22),
    digest: sha256,
  });

  constructor() {
    setInterval(() => this.#apply(this.#hub.sweep(now())), SWEEP_MS);
  }

  respond(): Reply {
    return [404];
  }

  refusalOf(url: URL): number | undefined {
    return roomIn(url) ? undefined : 404;
  }

  open(socket: ServerSocket, url: URL): SocketListener {
    const earlyHello = earlyHelloOf({ url: url.href });
    const arrival = { room: roomIn(url), address: 'this browser', earlyHello, now: now() };
    this.#apply(this.#hub.open(socket, arrival));

    return {
      onMessage: (frame) => this.#apply(this.#hub.message(socket, String(frame), now())),
      onClose: (code) => this.#apply(this.#hub.close(socket, code, now())),
    };
  }

  #apply(effects: readonly Effect<ServerSocket>[]): void {
    for (const effect of effects) {
      const { socket } = effect;
      if (effect.type === 'send') socket.send(effect.text);
      else if (effect.type === 'close') socket.close(effect.code, effect.reason);
      else this.#apply(this.#hub.authorized(socket, VERDICT, now()));
    }
  }
}

/** Returns the room's ID, or an empty string if it is invalid. */
function roomIn({ pathname }: URL): string {
  return roomOf(pathname, '/v1') ?? '';
}
