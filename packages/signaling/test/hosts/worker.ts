import type { RoomContext } from '../../src/cloudflare/types.ts';
import {
  handleSignaling,
  type RoomNamespace,
  removeMembers,
  type SignalingRoom,
  signalingRoom,
} from '../../src/cloudflare/worker.ts';
import { hookCalls, OPTIONS, type OptionsName } from './options.ts';

// The test worker. Each option set has its own Durable Object class, served at `/{options}/v1`.

/** How many times each object was constructed. Waking from hibernation counts. */
const makes = new Map<string, number>();

type Context = RoomContext & {
  readonly id: { toString(): string };
  readonly storage: { list(): Promise<Map<string, unknown>> };
};
type Class = new (ctx: Context, env: unknown) => SignalingRoom;

/** Creates the room class for an option set, with a metrics endpoint. */
export function roomWith(options: OptionsName): Class {
  const address = ({ headers }: Request) =>
    headers.get('x-address') ?? headers.get('cf-connecting-ip') ?? '';
  const Room: Class = signalingRoom(() => ({ ...OPTIONS[options], address }));
  return class extends Room {
    readonly #id: string;
    readonly #storage: Context['storage'];

    constructor(ctx: Context, env: unknown) {
      super(ctx, env);
      this.#id = `${ctx.id}`;
      this.#storage = ctx.storage;
      makes.set(this.#id, (makes.get(this.#id) ?? 0) + 1);
    }

    override async fetch(request: Request): Promise<Response> {
      if (!request.url.endsWith('/metrics')) return super.fetch(request);
      const stored = (await this.#storage.list()).size;
      return Response.json({ ...this.metrics(), id: this.#id, stored });
    }
  };
}

export default {
  async fetch(request: Request, rooms: Record<OptionsName, RoomNamespace>): Promise<Response> {
    const url = new URL(request.url);
    if (url.pathname === '/hookCalls') return Response.json(hookCalls.splice(0));
    if (url.pathname === '/makes') return Response.json(Object.fromEntries(makes));
    const [, options = '', ...rest] = url.pathname.split('/');
    const namespace = rooms[options as OptionsName];
    if (namespace === undefined) return new Response(null, { status: 404 });
    if (rest[0] === 'remove') {
      await removeMembers(namespace, await request.json());
      return new Response();
    }
    url.pathname = rest.join('/');
    // Cloudflare sets this header on every request.
    const headers = new Headers(request.headers);
    headers.set('cf-connecting-ip', '127.0.0.1');
    const forwarded = new Request(url, new Request(request, { headers }));
    const room = /^metrics\/(.+)$/.exec(rest.join('/'))?.[1];
    if (room === undefined) return handleSignaling(forwarded, namespace);
    return namespace.get(namespace.idFromName(room)).fetch(new Request('http://room/metrics'));
  },
};
