import { DoyenError } from '../base/error.ts';
import { checkToken, type FencingToken } from '../base/token.ts';
import { checkRequired, FUNCTION, formatValue, type Rule, type Rules } from '../base/validation.ts';
import type { Fence } from './fence.ts';
import { FencedError } from './fenced-error.ts';
import {
  FENCE_HEADER,
  type FenceRequest,
  fenceHeader,
  HIGH_HEADER,
  REFUSED_HEADER,
} from './http-header.ts';
import type { FenceRefusal } from './verdict.ts';

/** Options for {@link httpFence}. */
export interface HttpFenceOptions {
  /** The URL of a resource behind `fetchGuard()`, `nodeGuard()` or a compatible server. */
  readonly url: string | URL;
  /** A custom `fetch`, for adding credentials or timeouts. @defaultValue `globalThis.fetch` */
  readonly fetch?: (request: Request) => Promise<Response>;
}

/**
 * Creates a client for a fence on an HTTP server.
 *
 * An effect is a `RequestInit` for `url`, or a `Request` for any URL. `admit()` sends it with the
 * token in the `Doyen-Fence` header. Unless the guard rejects the request, it returns the response,
 * whatever its status. If no response arrives, the effect may still have run.
 *
 * @param options - The resource's URL and an optional `fetch`.
 * @returns A fence whose effects are HTTP requests.
 * @throws TypeError if an option is unknown or invalid.
 * @example
 * const fence = httpFence({ url: 'https://api.example/report' });
 * await fence.admit(term.token, { method: 'PUT', body: report });
 */
export function httpFence(options: HttpFenceOptions): Fence<RequestInit | Request, Response> {
  checkRequired(RULES, options, ['url'], 'httpFence()');
  return new HttpFence(options);
}

class HttpFence implements Fence<RequestInit | Request, Response> {
  readonly #url: string;
  readonly #fetch: (request: Request) => Promise<Response>;

  constructor({ url, fetch }: HttpFenceOptions) {
    this.#url = String(url);
    this.#fetch = fetch ?? ((request) => globalThis.fetch(request));
  }

  /** Without a tag, Vue would wrap this in a proxy, which cannot reach private fields. */
  get [Symbol.toStringTag](): string {
    return 'Fence';
  }

  async open(token: FencingToken): Promise<void> {
    await this.#ask({ type: 'open', token: checkToken(token) });
  }

  async admit(token: FencingToken, effect: RequestInit | Request): Promise<Response> {
    const request = { type: 'admit', token: checkToken(token) } as const;
    return this.#send(effect instanceof Request ? effect : this.#request(effect), request);
  }

  async highestEpoch(): Promise<number> {
    return this.#ask({ type: 'highestEpoch' });
  }

  /** Sends a request that the guard answers itself, and returns the high-water mark. */
  async #ask(operation: FenceRequest): Promise<number> {
    const response = await this.#send(this.#request({ method: 'POST' }), operation);
    await response.body?.cancel();
    const highestEpoch = readHighestEpoch(response);
    if (response.ok && highestEpoch !== undefined) return highestEpoch;
    throw new DoyenError(
      'fence-failed',
      `httpFence(): expected a successful response with ${HIGH_HEADER} from ${this.#url}, got status ${response.status}. Check that the server uses a guard.`,
    );
  }

  async #send(request: Request, operation: FenceRequest): Promise<Response> {
    const headers = new Headers(request.headers);
    headers.set(FENCE_HEADER, fenceHeader(operation));
    const response = await this.#fetch(new Request(request, { headers }));
    const refusal = refusalOf(response, operation);
    if (refusal === undefined) return response;
    await response.body?.cancel();
    throw refusal;
  }

  #request(init: RequestInit): Request {
    return new Request(this.#url, init);
  }
}

/** Returns the guard's rejection, or `undefined` if the response came from the application. */
function refusalOf(response: Response, operation: FenceRequest): Error | undefined {
  const refused = response.headers.get(REFUSED_HEADER);
  const highestEpoch = readHighestEpoch(response);
  if (operation.type !== 'highestEpoch' && response.status === 412 && highestEpoch !== undefined) {
    const verdict = isVerdict(refused) ? refused : impliedVerdict(operation.token, highestEpoch);
    return new FencedError(operation.token, { verdict, highestEpoch });
  }

  if (refused === null) return undefined;
  const code = refused === 'bad-token' || refused === 'busy' ? refused : 'fence-failed';
  return new DoyenError(
    code,
    `httpFence(): the guard rejected the request: ${formatValue(refused)}, status ${response.status}; nothing changed`,
  );
}

function readHighestEpoch({ headers }: Response): number | undefined {
  const highestEpoch = headers.get(HIGH_HEADER);
  return highestEpoch !== null && /^\d{1,16}$/.test(highestEpoch)
    ? Number(highestEpoch)
    : undefined;
}

function isVerdict(text: string | null): text is FenceRefusal {
  return text === 'stale' || text === 'conflict' || text === 'foreign';
}

/** Infers the verdict for servers that only report their high-water mark. */
function impliedVerdict({ epoch }: FencingToken, highestEpoch: number): FenceRefusal {
  if (epoch < highestEpoch) return 'stale';
  return epoch === highestEpoch ? 'conflict' : 'foreign';
}

const ADDRESS: Rule = {
  expected: 'a string or URL',
  isMet: (url) => typeof url === 'string' || url instanceof URL,
};

const RULES: Rules<HttpFenceOptions> = { url: ADDRESS, fetch: FUNCTION };
