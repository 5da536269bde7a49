import { checkValue, FUNCTION } from '../base/validation.ts';
import { type GuardAnswer, type Guarded, type GuardOptions, HttpGuard } from './http-guard.ts';
import { FENCE_HEADER } from './http-header.ts';

/** The part of Node's `IncomingMessage` that the guard uses. */
export interface NodeRequest extends AsyncIterable<Uint8Array> {
  readonly method?: string | undefined;
  readonly url?: string | undefined;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
}

/** The part of Node's `ServerResponse` that the guard uses. */
export interface NodeResponse {
  statusCode: number;
  readonly headersSent: boolean;
  /** The number of bytes buffered for the client. */
  readonly writableLength: number;
  /** The buffer size at which backpressure starts. */
  readonly writableHighWaterMark: number;
  setHeader(name: string, value: string): unknown;
  end(body?: string | Uint8Array): unknown;
  destroy(): unknown;
}

/**
 * Wraps a `node:http` request listener in a fence.
 *
 * The guard calls `authorize`, checks the token in the `Doyen-Fence` header and reads the body. It
 * then runs the handler with exclusive access to the resource. A rejected token gets a 412 response
 * with `Doyen-Fence-High`. Without the header, `GET`, `HEAD` and `OPTIONS` requests go straight to
 * the handler with `null` for `guarded`, and other methods get a 428.
 *
 * A handler that waits on a slow reader blocks the resource, so the guard disconnects a client
 * after 10 s of backpressure.
 *
 * @param options - The fence, authorization and body size limit.
 * @param handler - Handles admitted requests. It must finish its writes before its promise
 * resolves.
 * @returns The guarded listener. If the handler throws, it sends a 500 (unless headers were already
 * sent) and rejects.
 * @throws TypeError or RangeError if an argument is invalid.
 * @example
 * const guard = nodeGuard({ fence, authorize: isReplica }, async (request, response, guarded) => {
 *   if (guarded) await save(guarded.body);
 *   response.end(await load());
 * });
 * createServer((request, response) => guard(request, response).catch(console.error));
 */
export function nodeGuard<Request extends NodeRequest, Response extends NodeResponse>(
  options: GuardOptions<Request>,
  handler: (request: Request, response: Response, guarded: Guarded | null) => unknown,
): (request: Request, response: Response) => Promise<void> {
  const guard = new HttpGuard(options, 'nodeGuard()');
  checkValue('handler', handler, FUNCTION, 'nodeGuard()');

  return async (request, response) => {
    const header = request.headers[FENCE_HEADER];
    try {
      const answer = await guard.answer({
        request,
        method: request.method,
        header: header === undefined ? null : String(header),
        readBody: (add) => readBody(request, add),
        handle: (guarded) => {
          const handled = () => handler(request, response, guarded);
          return guarded ? withSlowReaderTimeout(response, handled) : handled();
        },
      });
      if (!('result' in answer)) send(response, answer);
    } catch (error) {
      if (!response.headersSent) send(response, FAILED);
      throw error;
    }
  };
}

/** Drains the body even if `add` rejects it, so that the client can still receive the response. */
async function readBody(request: NodeRequest, add: (chunk: Uint8Array) => boolean): Promise<void> {
  for await (const chunk of request) add(chunk);
}

/** Runs the handler, and disconnects a client that reads the response too slowly. */
async function withSlowReaderTimeout(
  response: NodeResponse,
  handled: () => unknown,
): Promise<void> {
  let waitedSeconds = 0;
  const timer = setInterval(() => {
    if (response.writableLength >= response.writableHighWaterMark) waitedSeconds += 1;
    if (waitedSeconds >= MAX_ANSWER_SECONDS) response.destroy();
  }, 1000);

  try {
    await handled();
  } finally {
    clearInterval(timer);
  }
}

function send(response: NodeResponse, { status, headers, text }: GuardAnswer): void {
  response.statusCode = status;
  for (const [name, value] of Object.entries(headers)) response.setHeader(name, value);
  response.end(text);
}

const FAILED: GuardAnswer = { status: 500, headers: {}, text: '' };

/** Tolerates a brief client stall without blocking other leaders for long. */
const MAX_ANSWER_SECONDS = 10;
