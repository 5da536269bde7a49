import type { HelloMessage } from '../protocol/client-messages.ts';
import type { Closing } from '../protocol/closing.ts';
import type { IceServer } from '../protocol/protocol.ts';

/** An order of the hub, which its host carries out before the next one. `C` is the host's name for a socket. */
export type Effect<C> =
  | {
      readonly type: 'send';
      readonly socket: C;
      readonly text: string;
      /** Set when another member has sent the text. The host may then call `unsent()` and not send it. */
      readonly signal?: SignalOrigin;
    }
  | ({ readonly type: 'close'; readonly socket: C } & Closing)
  | { readonly type: 'authorize'; readonly socket: C; readonly hello: HelloMessage };

/** Which member has sent a signal, and by which `ref` it knows the signal. */
export interface SignalOrigin {
  readonly from: string;
  readonly ref?: string;
}

/** Answer to an `authorize` effect. */
export type Verdict =
  | AllowedVerdict
  | {
      readonly isAllowed: false;
      /** The check itself failed for a returning client, which should retry instead of giving up. */
      readonly isRetryable?: boolean;
    };

/** A client may enter. */
export interface AllowedVerdict {
  readonly isAllowed: true;
  readonly iceServers?: readonly IceServer[];
  /** The application's name for the user. What limits an address also limits each user. */
  readonly user?: string;
  /** Time in ms after which the client has to ask again. Without it the permission does not end. */
  readonly validMs?: number;
}
