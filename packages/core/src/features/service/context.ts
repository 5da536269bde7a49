import type { ExtensionHost } from '../../node/extension.ts';
import type { Payloads } from './protocol/payload.ts';
import type { Sessions } from './protocol/sessions.ts';
import type { Tenure } from './tenure.ts';

/** What the client, the server and the state store of one node share. */
export interface Context extends ExtensionHost {
  readonly sessions: Sessions;
  readonly payloads: Payloads;
  readonly tenure: Tenure;
}

/** Formats a duration for an error message. */
export function formatDuration(ms: number): string {
  return ms < 1000 ? `${ms} ms` : `${ms / 1000} s`;
}
