import { checkValue, FUNCTION } from '../base/validation.ts';
import { type GuardAnswer, type Guarded, type GuardOptions, HttpGuard } from './http-guard.ts';
import { FENCE_HEADER } from './http-header.ts';

/** What the guard needs of an `IncomingMessage` of `node:http`. */
export interface NodeRequest extends AsyncIterable<Uint8Array> {
  readonly method?: string | undefined;
  readonly url?: string | undefined;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
}

/** What the guard needs of a `ServerResponse` of `node:http`. */
export interface NodeResponse {
  statusCode: number;
  readonly headersSent: boolean;
  /** Bytes that the client has not taken yet. */
  readonly writableLength: number;
  /** When so many bytes wait for the client, the response tells the handler to wait. */
  readonly writableHighWaterMark: number;
  setHeader(name: string, value: string): unknown;
  end(body?: string | Uint8Array): unknown;
  destroy(): unknown;
}

/**
 * Puts a fence before a listener of `node:http`: `createServer(nodeGuard({ fence }, handler))`.
 *
 * The guard first calls `authorize`. When a request has a `Doyen-Fence` header and the fence admits its
 * token, the guard reads the body, and the handler runs while no other effect happens to the resource.
 * The handler's changes must be complete when its promise resolves. When the fence refuses the token,
 * the guard answers 412 with `Doyen-Fence-High`. Without the header the handler gets `GET`, `HEAD` and
 * `OPTIONS` at any time, with `null`; the guard answers 428 to other methods. When the handler throws,
 * the guard answers 500, unless the handler has begun an answer, and the listener rejects.
 *
 * A guarded handler that waits until the client has read its answer holds the resource meanwhile. So the
 * guard cuts off a client that has let the handler wait for 10 s.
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
          return guarded ? whileRead(response, handled) : handled();
        },
      });
      if (!('result' in answer)) send(response, answer);
    } catch (error) {
      if (!response.headersSent) send(response, FAILED);
      throw error;
    }
  };
}

/** Reads the whole body, also when `add` refuses it: a client that is cut off would not get the answer. */
async function readBody(request: NodeRequest, add: (chunk: Uint8Array) => boolean): Promise<void> {
  for await (const chunk of request) add(chunk);
}

/** Waits for the handler, and cuts off a client that reads its answer too slowly. */
async function whileRead(response: NodeResponse, handled: () => unknown): Promise<void> {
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

/** A client that freezes for a moment reads on within this time. Other leaders wait for the resource. */
const MAX_ANSWER_SECONDS = 10;
