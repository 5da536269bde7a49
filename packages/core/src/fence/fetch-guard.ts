import type { FencingToken } from '../base/token.ts';
import { checkValue, FUNCTION } from '../base/validation.ts';
import { type GuardAnswer, type GuardOptions, HttpGuard } from './http-guard.ts';
import { FENCE_HEADER } from './http-header.ts';
import type { ReadBody } from './request-bodies.ts';

/**
 * Puts a fence before a handler of requests, as servers of the fetch kind have them.
 *
 * The guard first calls `authorize`. When a request has a `Doyen-Fence` header and the fence admits its
 * token, the guard reads the body, and the handler runs while no other effect happens to the resource.
 * The handler's changes must be complete when its promise resolves. When the fence refuses the token,
 * the guard answers 412 with `Doyen-Fence-High`. Without the header the handler gets `GET`, `HEAD` and
 * `OPTIONS` at any time, with `null` for the token; the guard answers 428 to other methods.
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
    return 'result' in answer ? answer.result : answered(answer);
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

/** The same request once more: its own body has been read. */
function withBody(request: Request, body: Uint8Array<ArrayBuffer>): Request {
  const { url, method, headers, signal } = request;
  const hasBody = method !== 'GET' && method !== 'HEAD';
  return new Request(url, { method, headers, signal, ...(hasBody && { body }) });
}

function answered({ status, headers, text }: GuardAnswer): Response {
  return new Response(status === 204 ? null : text, { status, headers });
}
