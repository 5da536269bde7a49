// Room options for any platform, with hooks that let tests inspect the server and inject faults.
const timers = new Set();
const errors = [];
const reports = [];
const requests = [];
const changes = [];
let changeMode = 'working';
let skewMs = 0;
let longestParsed = 0;
let areRechecksHurried = false;
/** By token: `ended`, `down`, or `renewed`, which is refused once as an old token would be. */
const sessions = new Map();

const { parse } = JSON;
JSON.parse = (text, reviver) => {
  longestParsed = Math.max(longestParsed, String(text).length);
  return parse(text, reviver);
};

const { setTimeout: set, clearTimeout: clear } = globalThis;
const { now } = Date;
Date.now = () => now() + skewMs;
globalThis.clearTimeout = (id) => timers.delete(id) && clear(id);
globalThis.setTimeout = (callback, ms, ...args) => {
  const isHurried = areRechecksHurried && ms > 240_000 && ms <= 300_000;
  const id = set(() => timers.delete(id) && callback(...args), isHurried ? 3000 : ms);
  timers.add(id);
  return id;
};

function authorize(request) {
  const { token, headers } = request;
  requests.push({ ...request, headers: Object.fromEntries(headers) });
  const session = sessions.get(token);
  if (session === 'renewed') sessions.delete(token);
  if (session && session !== 'down') return false;
  if (token === 'throw' || session === 'down') throw new Error('The login server is down');
  if (token === 'guess') return request.room !== 'staff';
  if (token === 'anyone') return true;
  if (token === 'hang') return new Promise(() => undefined);
  if (token === 'response') return new Response('Sign in');
  if (token?.startsWith('brief')) return { expiresAt: Date.now() + 1000 };
  if (token === 'expiring') return { expiresAt: Date.now() + 30_000 };
  return token && token !== 'stale' && { user: token };
}

async function onChange(change) {
  const call = { ...change, startedAt: now() };
  changes.push(call);
  if (changeMode === 'throwing') throw new Error('The dashboard is down');
  if (changeMode === 'hanging') await new Promise(() => undefined);
  if (changeMode === 'slow') await new Promise((resolve) => setTimeout(resolve, 1500));
  call.endedAt = now();
}

export function optionsOf(env) {
  skewMs = Number(env.DAYS ?? 0) * 86_400_000;
  return {
    initial: [],
    actions: {
      add: (list, item) => list.push(item),
      sign: (list, _, call) => void list.push(call.from.user),
      failLater: (_, __, call) => void call.after(1, 'fail'),
      ignore: () => undefined,
      fail() {
        throw new Error('Failed');
      },
      addLater: (_, ms, call) => void call.after(ms, 'add', 'timer'),
      tick(list, ms, call) {
        if (call.isTimer) list.push('tick');
        call.after(ms, 'tick', ms);
      },
      cancel: (_, __, call) => void call.cancel('add'),
      cancelLater: (_, ms, call) => void call.after(ms, 'cancel'),
    },
    version: Number(env.VERSION ?? 0),
    migrate: (list) => list.map((item) => item.toUpperCase()),
    ...(!env.IS_OPEN && { authorize }),
    ...(env.TRUST && { trustMembers: JSON.parse(env.TRUST) }),
    ...(env.ORIGINS && { origins: JSON.parse(env.ORIGINS) }),
    onChange,
    onError(error, context) {
      errors.push(/^[a-z-]+$/.exec(error.code ?? '')?.[0] ?? error.message);
      reports.push({ message: error.message, ...context });
    },
  };
}

/** The commands that are the same on every platform. */
export const probes = {
  timers: () => [...timers].filter((timer) => timer.hasRef?.() !== false).length,
  stopClock() {
    const time = now();
    Date.now = () => time;
  },
  hurryRechecks() {
    areRechecksHurried = true;
  },
  setSession: (_room, [token, session]) => void sessions.set(token, session),
  sessionOf: (_room, token) => sessions.get(token),
  longestParsed: () => longestParsed,
  reports: () => reports,
  errors: () => errors,
  requests: () => requests,
  changes: () => changes,
  setChangeMode(_room, mode) {
    changeMode = mode;
  },
};
