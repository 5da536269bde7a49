import type { FeatureHost } from '../../node/feature.ts';
import type { Payloads } from './protocol/payload.ts';
import type { Sessions } from './protocol/sessions.ts';

/** What the client, the server and the state store of one node share. */
export interface Context extends FeatureHost {
  readonly sessions: Sessions;
  readonly payloads: Payloads;
}
