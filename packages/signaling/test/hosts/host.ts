import type { Removal } from '@doyen/core/websocket';
import type { HubMetrics } from '../../src/hub/hub.ts';
import type { OptionsName } from './options.ts';

/** Adapts a signaling server to the contract tests. */
export interface Host {
  /** Whether connections may end long after the closing frame. */
  readonly isLateToHangUp: boolean;
  /** Returns the URL of a server with these options. */
  serve(options: OptionsName): Promise<string>;
  /** Returns the counts for the server at `url`, or for `room` if rooms are hosted separately. */
  metrics(url: string, room: string): Promise<HubMetrics>;
  /** Removes members from a room of the server behind `url`. */
  remove(url: string, who: Removal & { readonly roomId: string }): Promise<void>;
  /** Returns what the hooks have received since the last call. */
  hookCalls(): Promise<unknown[]>;
  /** Returns the console output since the last call. */
  printed(): string;
  close(): Promise<void>;
}
