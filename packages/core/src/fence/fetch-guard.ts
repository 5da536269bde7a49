import type { FencingToken } from '../base/token.ts';
import { checkValue, FUNCTION } from '../base/validation.ts';
import { type GuardAnswer, type GuardOptions, HttpGuard } from './http-guard.ts';
import { FENCE_HEADER } from './http-header.ts';
import type { ReadBody } from './request-bodies.ts';

/**
 * Wraps a Fetch API request handler in a fence.
 *
 * The guard calls `authorize`, checks the token in the `Doyen-Fence` header and reads the body. It
 * then runs the handler with exclusive access to the resource. A rejected token gets a 412 response
 * with `Doyen-Fence-High`. Without the header, `GET`, `HEAD` and `OPTIONS` requests go straight to
 * the handler with a `null` token, and other methods get a 428.
 *
 * @param options - The fence, authorization and body size limit.
 * @param handler - Handles admitted requests. It must finish its writes before its promise
 * resolves.
 * @returns The guarded handler.
 * @throws TypeError or RangeError if an argument is invalid.
 * @example
 * const handle = fetchGuard({ fence, authorize: isReplica }, async (request, token) => {
 *   if (token) await save(await request.text());
 *   return new Response(await load());
 * });
 */
export function fetchGuard(
  options: GuardOptions<Request>,
  handler: (request: Request, token: FencingToken | null) => Response | PromiseLike<Response>,
): (request: Request) => Promise<Response> {
  const guard = new HttpGuard(options, 'fetchGuard()');
  checkValue('handler', handler, FUNCTION, 'fetchGuard()');

  return async (request) => {
    const answer = await guard.answer<Response>({
      request,
      method: request.method,
      header: request.headers.get(FENCE_HEADER),
      readBody: (add) => readBody(request, add),
      handle: (guarded) =>
        guarded ? handler(withBody(request, guarded.body), guarded.token) : handler(request, null),
    });
    return 'result' in answer ? answer.result : toResponse(answer);
  };
}

async function readBody(request: Request, add: Parameters<ReadBody>[0]): Promise<void> {
  const reader = request.body?.getReader();
  for (;;) {
    const { done, value } = (await reader?.read()) ?? { done: true };
    if (done) return;
    if (!add(value)) return reader?.cancel();
  }
}

/** Rebuilds a request whose body stream has been consumed. */
function withBody(request: Request, body: Uint8Array<ArrayBuffer>): Request {
  const { url, method, headers, signal } = request;
  const hasBody = method !== 'GET' && method !== 'HEAD';
  return new Request(url, { method, headers, signal, ...(hasBody && { body }) });
}

function toResponse({ status, headers, text }: GuardAnswer): Response {
  return new Response(status === 204 ? null : text, { status, headers });
}
