import type { AuthorizeRequest } from '@doyen/core/websocket';
import type { AccessOptions } from '../../src/hub/access.ts';

/** What the hooks below have received since this was last drained. */
export const hookCalls: unknown[] = [];

export const APP_ORIGINS = [
  'capacitor://localhost',
  'ionic://localhost',
  'tauri://localhost',
  'chrome-extension://aapbdbdomjkkjkaonfhkkikfgjllcleb',
  'moz-extension://0b1c7f0e-52a4-4c1d-9f0a-3d6e8b7a2c41',
];

const iceServers = [{ urls: ['stun:stun.example'] }];

/** Named option sets, because functions cannot be passed to a host in another process. */
export const OPTIONS = {
  none: {},
  slowRefill: { limits: { messagesPerSec: 1 } },
  hasty: { limits: { helloTimeoutMs: 500 } },
  watchful: { limits: { heartbeatMs: 500, idleTimeoutMs: 2_500 } },
  /** Checks idle sockets every 12.5 s, which leaves time to hibernate. */
  drowsy: { limits: { heartbeatMs: 1_000, idleTimeoutMs: 14_000 } },
  forgetful: { limits: { resumeWindowMs: 500 } },
  single: { limits: { maxRoomPeers: 1 } },
  twoEach: { limits: { maxSocketsPerIp: 2 } },
  listed: { origins: ['https://app.example', ...APP_ORIGINS] },
  everywhere: { origins: '*' },
  guarded: { origins: '*', authorize: isGood },
  guardedHere: { authorize: isGood },
  slow: {
    limits: { helloTimeoutMs: 1_000 },
    authorize: ({ token }) =>
      new Promise((resolve) => setTimeout(() => resolve(true), Number(token))),
  },
  throwing: {
    authorize: ({ token }) => {
      if (token === 'boom') throw new Error('boom');
      return true;
    },
    iceServers: () => [{ urls: 5 as unknown as string }],
    onError: (error, where) => void hookCalls.push([where, error instanceof Error]),
  },
  guessing: {
    // @ts-expect-error The property is roomId.
    authorize: ({ room }) => room !== 'staff',
    onError: (error) => void hookCalls.push(String(error)),
  },
  /** The token encodes the user and the permission's lifetime in milliseconds. */
  named: {
    authorize: ({ token }) => {
      const [user = '', validMs = 60_000] = String(token).split(' ');
      return { user, expiresAt: Date.now() + Number(validMs) };
    },
  },
  /** The token names a user whose permission lasts 2.5 s, or says how the login server responds. */
  login: {
    limits: { helloTimeoutMs: 2_000, maxAuthDelayMs: 100 },
    authorize: ({ token: user = '' }) => {
      if (user === 'throw') throw new Error('The login server is down');
      if (user === 'hang') return new Promise(() => undefined);
      return user !== 'stale' && { user, expiresAt: Date.now() + 2_500 };
    },
    onError: () => undefined,
  },
  logged: { limits: { maxBadMessages: 1 }, log: (event) => void hookCalls.push(event) },
  /** Admits a session cookie, and records the log. */
  cookie: {
    origins: '*',
    limits: { maxAuthDelayMs: 100 },
    authorize: hasSession,
    log: (event) => event.type === 'refused' && hookCalls.push(event),
  },
  cookieListed: { origins: ['https://app.example'], authorize: hasSession },
  iceListed: { iceServers },
  iceAsked: { iceServers: async () => iceServers },
  iceSlow: {
    iceServers: () => new Promise((resolve) => setTimeout(resolve, 2_000, iceServers)),
    onError: (error) => void hookCalls.push(String(error)),
  },
  turn: {
    authorize: isGood,
    turn: { urls: ['turn.example', 'turns:turn.example:443'], secret: 'secret' },
  },
} as const satisfies Record<string, AccessOptions>;

export type OptionsName = keyof typeof OPTIONS;

function isGood(request: AuthorizeRequest): boolean {
  hookCalls.push(request);
  return request.token === 'good';
}

function hasSession({ headers }: AuthorizeRequest): boolean {
  return headers.has('authorization') || /\bsession=hush\b/.test(headers.get('cookie') ?? '');
}
