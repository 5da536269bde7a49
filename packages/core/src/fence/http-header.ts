import { DoyenError } from '../base/error.ts';
import { checkToken, type FencingToken } from '../base/token.ts';
import { formatValue } from '../base/validation.ts';

/** A fence operation sent over HTTP. */
export type FenceRequest =
  | { readonly type: 'open' | 'admit'; readonly token: FencingToken }
  | { readonly type: 'highestEpoch' };

/**
 * Carries a {@link FenceRequest}: `cluster=orders; epoch=7; holder=x`, optionally with `; open`.
 */
export const FENCE_HEADER = 'doyen-fence';
/** The response header that carries the high-water mark's epoch. */
export const HIGH_HEADER = 'doyen-fence-high';
/** Why the guard rejected a request: `unauthorized`, `body`, a verdict or an error code. */
export const REFUSED_HEADER = 'doyen-fence-refused';

/** Formats the header value. Names are percent-encoded because headers must be ASCII. */
export function fenceHeader(request: FenceRequest): string {
  if (request.type === 'highestEpoch') return 'high';
  const { cluster, epoch, holder } = request.token;
  const token = `cluster=${encodeURIComponent(cluster)}; epoch=${epoch}; holder=${encodeURIComponent(holder)}`;
  return request.type === 'open' ? `${token}; open` : token;
}

/**
 * @throws DoyenError `bad-token` unless the header has the format that `fenceHeader()` produces.
 */
export function parseFenceHeader(header: string): FenceRequest {
  if (header === 'high') return { type: 'highestEpoch' };
  const parts = header.length <= MAX_HEADER_LENGTH ? FORM.exec(header) : null;
  if (!parts) {
    const message = `${FENCE_HEADER} must be 'cluster=…; epoch=…; holder=…', got ${formatValue(header)}`;
    throw new DoyenError('bad-token', message);
  }
  const [, cluster = '', epoch, holder = '', open] = parts;
  const token = { cluster: decode(cluster), epoch: Number(epoch), holder: decode(holder) };
  return { type: open ? 'open' : 'admit', token: checkToken(token) };
}

/** Returns an empty string for invalid input, which `checkToken()` then rejects. */
function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    // The error from `checkToken()` names the field, which a URIError would not.
    return '';
  }
}

const FORM = /^cluster=([^;\s]+); epoch=(\d{1,16}); holder=([^;\s]+)(; open)?$/;
// Fits two fully percent-encoded 128-byte names plus the other fields.
const MAX_HEADER_LENGTH = 1024;
