import type { PostedError } from '../../service/delegate.ts';

/** The input with which a listener opens or resumes its stream. */
export interface FeedRequest {
  readonly listenerId: string;
  /** `undefined` asks for the events from wherever the main connection is. */
  readonly after: string | undefined;
  /** Whether a new snapshot has the cursor that was just refused, so the server is asked again. */
  readonly isRetry: boolean;
  /** How many different cursors of this listener have been refused since it last advanced. */
  readonly refusals: number;
}

/**
 * What the leader streams to one listener. `cursor` is where the listener stands once it has the
 * item, so the last item alone is enough to resume the stream on another leader.
 */
export type FeedItem =
  | { readonly type: 'start'; readonly cursor: string | undefined }
  | { readonly type: 'event'; readonly cursor: string | undefined; readonly event: unknown }
  | { readonly type: 'error'; readonly cursor: string | undefined; readonly error: PostedError }
  /** The server has refused the cursor. The listener stops reading, and loads a snapshot. */
  | { readonly type: 'expired'; readonly cursor: string | undefined }
  /** The queue has dropped events. The listener stops reading, and asks again from its cursor. */
  | { readonly type: 'overflow'; readonly cursor?: never };
