import { byteLength } from '@doyen/core/internal';
import * as v from 'valibot';
import { id, MAX_DATA_BYTES, MAX_TOKEN_LENGTH, meta, ref } from './protocol.ts';
import { parseJson, read } from './schema.ts';

// JSON escapes a control character as six bytes, and each new member receives everyone's `meta`.
const MAX_META_JSON_BYTES = 1536;
const MAX_EARLY_HELLO_LENGTH = 2048;
const shortMeta = v.pipe(
  meta,
  v.check((value) => byteLength(JSON.stringify(value)) <= MAX_META_JSON_BYTES + '""'.length),
);

const token = v.exactOptional(v.pipe(v.string(), v.maxLength(MAX_TOKEN_LENGTH)));

// Only servers parse these messages, so a separate file keeps the schemas out of browser bundles.
const clientMessage = v.variant('type', [
  v.object({
    type: v.literal('hello'),
    token,
    needsAuthorize: v.exactOptional(v.literal(true)),
    resume: v.exactOptional(id),
    meta: v.exactOptional(shortMeta),
  }),
  v.object({
    type: v.literal('signal'),
    to: id,
    data: v.pipe(v.string(), v.maxBytes(MAX_DATA_BYTES)),
    ref: v.exactOptional(ref),
  }),
  v.object({ type: v.literal('renew'), token }),
  v.object({ type: v.literal('bye') }),
  v.object({ type: v.literal('ping') }),
  v.object({ type: v.literal('pong') }),
]);
const echo = v.object({ ref: v.exactOptional(ref) });

/** Any message from a client to the server. */
export type ClientMessage = Readonly<v.InferOutput<typeof clientMessage>>;

/** A request to join the room, sent exactly once: in the URL, or after the server's `welcome`. */
export type HelloMessage = Extract<ClientMessage, { type: 'hello' }>;

/** A request that `authorize` decides: to join, or to get fresh ICE servers. */
export type AccessMessage = Extract<ClientMessage, { type: 'hello' | 'renew' }>;

/** A valid message, or the error to respond with and the `ref` to echo. */
export type ParsedClientMessage =
  | { readonly message: ClientMessage }
  | { readonly error: 'bad_message' | 'unsupported' | 'too_large'; readonly ref?: string };

/** Parses a client message. Never throws. */
export function parseClientMessage(json: string): ParsedClientMessage {
  const value = parseJson(json);
  const result = v.safeParse(clientMessage, value, { abortEarly: true });
  if (result.success) return { message: result.output };
  return { error: errorCodeOf(value, result.issues[0]), ...read(echo, value) };
}

/**
 * Parses a `hello` from a URL. Returns `undefined` if it is invalid or has credentials, so that no
 * client can come to rely on putting them where proxies log them. Never throws.
 */
export function parseEarlyHello(json: string | undefined): HelloMessage | undefined {
  if (json === undefined || json.length > MAX_EARLY_HELLO_LENGTH) return undefined;
  const message = read(clientMessage, parseJson(json));
  if (message?.type !== 'hello' || 'token' in message || 'resume' in message) return undefined;
  return message;
}

/** Returns the correlation id to echo in an error response. */
export function refOf(parsed: ParsedClientMessage): { ref?: string } {
  const from = 'error' in parsed ? parsed : parsed.message;
  return 'ref' in from && from.ref !== undefined ? { ref: from.ref } : {};
}

function errorCodeOf(
  value: unknown,
  issue: v.InferIssue<typeof clientMessage>,
): 'bad_message' | 'unsupported' | 'too_large' {
  if (issue.type === 'variant' && typeof Object(value).type === 'string') return 'unsupported';
  // The only custom check is the size limit in `shortMeta`.
  return issue.type === 'max_bytes' || issue.type === 'check' ? 'too_large' : 'bad_message';
}
