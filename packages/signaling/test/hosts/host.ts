import type { HubMetrics, Removal } from '../../src/hub/hub.ts';
import type { OptionsName } from './options.ts';

/** A signaling server of whatever kind, as the contract needs it. */
export interface Host {
  /** Whether connections may end long after the closing frame. */
  readonly isLateToHangUp: boolean;
  /** The address that clients of these options are given. */
  serve(options: OptionsName): Promise<string>;
  /** Counts of the server behind `url`, or of its one `room`. */
  metrics(url: string, room: string): Promise<HubMetrics>;
  /** Removes members from a room of the server behind `url`. */
  remove(url: string, who: Removal & { readonly room: string }): Promise<void>;
  /** What the hooks were told since the last call. */
  heard(): Promise<unknown[]>;
  /** What was printed since the last call. */
  printed(): string;
  close(): Promise<void>;
}
