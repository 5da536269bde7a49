import type { Clock } from '../base/clock.ts';
import type { FaultCode } from '../base/fault.ts';

/** Everything that the engine of the tabs asks of the browser. The simulator has one of its own. */
export interface Browser extends Clock {
  readonly locks: Pick<LockManager, 'request' | 'query'>;
  /** Opens a channel to all others of the same name; it does not hear its own messages. */
  openChannel(name: string): TabChannel;
  /**
   * Counts a number up that outlives the browser's run, to one above `above` and above all that it
   * gave before. Rejects when it cannot be stored.
   */
  count(above: number): Promise<number>;
  /** Wall-clock milliseconds: they stamp `startedAt`, and tell which epochs can have been reached. */
  wallNow(): number;
  /** A random name that no other tab has. */
  uid(): string;
  /** Reports what happens to the page until `signal` aborts, which is the end of the engine. */
  watchPage(listener: (event: PageEvent) => void, signal: AbortSignal): void;
  /** Set by the engine: something does not work, and the tab goes on without it. */
  onfault?: (code: FaultCode, message: string) => void;
}

/**
 * `freeze`: nothing runs until `resume`. `cached`: the same, in the back/forward cache, where a page may
 * keep no lock and no channel. `resume` also comes when a page has just loaded. `pagehide`: the page goes
 * for good. `tick` comes again and again while the page is hidden, as its timers are slow then.
 */
export type PageEvent = 'hidden' | 'visible' | 'tick' | 'freeze' | 'cached' | 'resume' | 'pagehide';

/** The part of a `BroadcastChannel` that is used. */
export interface TabChannel {
  onmessage: ((event: { readonly data: unknown }) => void) | null;
  /** Called for a message that this context cannot deserialize. */
  onmessageerror?: (() => void) | null;
  /** @throws when the value cannot be copied or the channel is closed. */
  postMessage(message: unknown): void;
  close(): void;
}
