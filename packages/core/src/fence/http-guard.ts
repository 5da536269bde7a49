import { isPlausibleEpoch } from '../base/epoch.ts';
import { DoyenError } from '../base/error.ts';
import type { FencingToken } from '../base/token.ts';
import { checkRequired, FUNCTION, type Rules, withMethods } from '../base/validation.ts';
import type { FunctionFence } from './fence.ts';
import { FencedError } from './fenced-error.ts';
import {
  FENCE_HEADER,
  type FenceRequest,
  HIGH_HEADER,
  parseFenceHeader,
  REFUSED_HEADER,
} from './http-header.ts';
import { BodyRefused, type ReadBody, RequestBodies } from './request-bodies.ts';

/** Options of `fetchGuard()` and `nodeGuard()`. */
export interface GuardOptions<Request = unknown> {
  /**
   * The fence of the one resource behind this guard: `storeFence()`, or `memoryFence()` when the
   * resource ends with this process. Name its `cluster`, or the first to come decides.
   */
  readonly fence: FunctionFence;
  /**
   * The login: whether to serve a request. The guard calls this function first, for every request, and
   * answers 403 when it gives `false`. The handler could not do this, since a token raises the mark of the
   * fence before the handler runs. The function must leave the body unread.
   * @defaultValue the guard serves every request
   */
  readonly authorize?: (request: Request) => boolean | Promise<boolean>;
  /**
   * Largest body of a request with a token, in bytes; the guard answers 413 to a larger one. At one time
   * it holds bodies of at most 64 times as many bytes. @defaultValue 1 MiB
   */
  readonly maxBodyBytes?: number;
}

/** A guard gives this to the application's handler when a request has a token that the fence admits. */
export interface Guarded {
  readonly token: FencingToken;
  /** The whole body: the stream of the request has been read. */
  readonly body: Uint8Array<ArrayBuffer>;
}

/** An answer that the guard gives itself, instead of the application. */
export interface GuardAnswer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly text: string;
}

/** A request, and how its kind of server reads and handles it. */
export interface Arrival<Request, Result> {
  readonly request: Request;
  readonly method: string | undefined;
  /** The `Doyen-Fence` header. */
  readonly header: string | null;
  readonly readBody: ReadBody;
  /** Calls the application; with `null` when the request has no token. */
  readonly handle: (guarded: Guarded | null) => Result | PromiseLike<Result>;
}

/** What the guards of all kinds of servers have in common. */
export class HttpGuard<Request> {
  readonly #fence: FunctionFence;
  readonly #authorize: (request: Request) => boolean | Promise<boolean>;
  readonly #bodies: RequestBodies;

  constructor(options: GuardOptions<Request>, operation: string) {
    checkRequired(RULES, options, ['fence'], operation);
    const { fence, authorize = () => true, maxBodyBytes = 2 ** 20 } = options;
    this.#fence = fence;
    this.#authorize = authorize;
    this.#bodies = new RequestBodies(maxBodyBytes);
  }

  /**
   * The guard answers itself when it refuses a request; else it calls the application's handler and gives
   * its result. Rejects only when the application's code throws, with the same error.
   */
  async answer<Result>(
    arrival: Arrival<Request, Result>,
  ): Promise<GuardAnswer | { readonly result: Result }> {
    const { request, method, header, handle } = arrival;
    if (!(await this.#authorize(request))) return UNAUTHORIZED;
    if (header === null) return isReading(method) ? { result: await handle(null) } : TOKEN_MISSING;
    let thrown: { readonly reason: unknown } | undefined;
    const effect = async (guarded: Guarded) => {
      try {
        return await handle(guarded);
      } catch (reason) {
        thrown = { reason };
        throw reason;
      }
    };
    try {
      return await this.#answerToken(parseFenceHeader(header), arrival.readBody, effect);
    } catch (error) {
      if (thrown) throw thrown.reason;
      return refusal(error);
    }
  }

  /**
   * The fence judges a token twice: before the guard reads the body, so that a refused request takes no
   * memory, and when the effect has its turn. By then the body is complete, so a client that sends slowly
   * does not hold the resource.
   */
  async #answerToken<Result>(
    question: FenceRequest,
    readBody: ReadBody,
    effect: (guarded: Guarded) => Promise<Result>,
  ): Promise<GuardAnswer | { readonly result: Result }> {
    if (question.type !== 'highestEpoch') {
      checkPlausible(question.token);
      await this.#fence.open(question.token);
    }
    if (question.type !== 'admit') {
      const highestEpoch = await this.#fence.highestEpoch();
      return { status: 204, headers: { [HIGH_HEADER]: String(highestEpoch) }, text: '' };
    }
    const { token } = question;
    const result = await this.#bodies.hold(readBody, (body) =>
      this.#fence.admit(token, () => effect({ token, body })),
    );
    return { result };
  }
}

/** A client can name any epoch: one that no leader can pass would make the fence refuse them all for ever. */
function checkPlausible({ epoch }: FencingToken): void {
  if (isPlausibleEpoch(epoch, Date.now())) return;
  const message = `epoch ${epoch} is higher than any cluster can have come; nothing changed`;
  throw new DoyenError('bad-token', message);
}

const UNAUTHORIZED: GuardAnswer = {
  status: 403,
  headers: { [REFUSED_HEADER]: 'unauthorized' },
  text: 'not authorized; nothing changed',
};

/** The answer to a request that may change the resource and has no token. */
const TOKEN_MISSING: GuardAnswer = {
  status: 428,
  headers: { [REFUSED_HEADER]: 'bad-token' },
  text: `a ${FENCE_HEADER} header is required; nothing changed`,
};

/** Whether the handler gets a request without a token: one that only reads needs no fence. */
function isReading(method: string | undefined): boolean {
  return method === 'GET' || method === 'HEAD' || method === 'OPTIONS';
}

function refusal(error: unknown): GuardAnswer {
  if (error instanceof FencedError) {
    const headers = { [HIGH_HEADER]: String(error.highestEpoch), [REFUSED_HEADER]: error.verdict };
    return { status: 412, headers, text: error.message };
  }
  if (error instanceof BodyRefused) {
    return { status: error.status, headers: { [REFUSED_HEADER]: 'body' }, text: error.message };
  }
  if (!(error instanceof DoyenError)) throw error;
  const status = error.code === 'bad-token' ? 400 : 503;
  return { status, headers: { [REFUSED_HEADER]: error.code }, text: error.message };
}

const RULES: Rules<GuardOptions> = {
  fence: /* @__PURE__ */ withMethods('open', 'admit', 'highestEpoch'),
  authorize: FUNCTION,
  maxBodyBytes: ['number', '0 or more', (bound) => typeof bound === 'number' && bound >= 0],
};
