// Rooms with probes and switches, which tests reach at /control.
import { deleteRoom, durableRoom, handleRoom, removeMembers } from '@doyen/room/cloudflare';

const timers = new Set();
const errors = [];
const requests = [];
let isStorageDown = false;
let skewMs = 0;

const { setTimeout: set, clearTimeout: clear } = globalThis;
const { now } = Date;
Date.now = () => now() + skewMs;
globalThis.clearTimeout = (id) => timers.delete(id) && clear(id);
globalThis.setTimeout = (callback, ms, ...args) => {
  const id = set(() => timers.delete(id) && callback(...args), ms);
  timers.add(id);
  return id;
};

function authorize(request) {
  const { token } = request;
  requests.push(request);
  if (token === 'throw') throw new Error('The login server is down');
  if (token === 'anyone') return true;
  if (token === 'hang') return new Promise(() => undefined);
  if (token === 'response') return new Response('Sign in');
  if (token?.startsWith('brief')) return { expiresAt: Date.now() + 1000 };
  return token && token !== 'stale' && { user: token };
}

export class Room extends durableRoom((env) => ({
  initial: [],
  actions: {
    add: (list, item) => void list.push(item),
    sign: (list, _, call) => void list.push(call.from.user),
    failLater: (_, __, call) => void call.after(1, 'fail'),
    fail() {
      throw new Error('Failed');
    },
    addLater: (_, ms, call) => void call.after(ms, 'add', 'timer'),
  },
  version: Number(env.VERSION ?? 0),
  migrate: (list) => list.map((item) => item.toUpperCase()),
  ...(!env.IS_OPEN && { authorize }),
  ...(env.TRUST && { trustMembers: JSON.parse(env.TRUST) }),
  onError: (error) => errors.push(error.code ?? error.message),
})) {
  constructor(ctx, env) {
    super(ctx, env);
    skewMs = Number(env.DAYS ?? 0) * 86_400_000;
    const transaction = ctx.storage.transaction.bind(ctx.storage);
    ctx.storage.transaction = (work) => {
      if (isStorageDown === 'hanging') return new Promise(() => undefined);
      return isStorageDown ? Promise.reject(new Error('Disk error')) : transaction(work);
    };
  }

  async stored() {
    return JSON.stringify([...(await this.ctx.storage.list())]);
  }

  async setEpoch(text) {
    for (const key of (await this.ctx.storage.list({ prefix: 'doyen:' })).keys())
      await this.ctx.storage.put(key, new TextEncoder().encode(text));
  }
}

export default {
  async fetch(request, { ROOMS }) {
    if (new URL(request.url).pathname !== '/control') return handleRoom(request, ROOMS);
    const [command, room, value] = await request.json();
    const commands = {
      timers: () => timers.size,
      stopClock: () => {
        const time = now();
        Date.now = () => time;
      },
      errors: () => errors,
      requests: () => requests,
      setStorageDown: () => (isStorageDown = value),
      stored: () => ROOMS.getByName(room).stored(),
      setEpoch: () => ROOMS.getByName(room).setEpoch(value),
      remove: () => removeMembers(ROOMS, { room, user: value }),
      delete: () => deleteRoom(ROOMS, value ?? room),
    };
    return Response.json((await Promise.resolve(commands[command]()).catch(String)) ?? null);
  },
};
