import { checkOptions, FUNCTION, hasMethods, integer, type Rules } from '../../base/validation.ts';
import type { Locks } from '../../platform/locks.ts';
import type { TimerWorker } from '../../platform/worker-timer.ts';

/** Options of `tabs()`. */
export interface TabsOptions {
  /**
   * What the names of all channels and locks begin with: 1 to 64 letters, digits, `_`, `.` and `-`, but no
   * `-` first. Clusters of one name but different prefixes know nothing of each other.
   * @defaultValue `'doyen'`
   */
  readonly name?: string;
  /**
   * Most links at a time. At the limit this node makes no more, and reports one fault `links-exhausted`; it
   * reaches members without a link over others. @defaultValue 64
   */
  readonly maxLinks?: number;
  /**
   * Makes the worker whose timers go on while the page is hidden; it must run the script that
   * {@link WORKER_SCRIPT} is. For pages whose content security policy has no `worker-src blob:`.
   * `false`: none; hidden pages then have the slow timers that browsers leave them.
   * @defaultValue a worker made from a `blob:` address
   */
  readonly worker?: false | (() => TimerWorker);
  /** @defaultValue that of the platform */
  readonly BroadcastChannel?: typeof BroadcastChannel;
  /** `null`: do without. @defaultValue those of the platform */
  readonly locks?: Locks | null;
}

export type ResolvedOptions = TabsOptions & Required<Pick<TabsOptions, 'name' | 'maxLinks'>>;

/** Fills in the defaults. @throws TypeError or RangeError that names the option. */
export function resolveOptions(options: TabsOptions): ResolvedOptions {
  checkOptions(RULES, options, 'tabs()');
  return { ...options, name: options.name ?? 'doyen', maxLinks: options.maxLinks ?? MAX_LINKS };
}

const RULES: Rules<TabsOptions> = {
  name: [
    'string',
    '1 to 64 letters, digits, "_", "." and "-", no "-" first',
    (value) => typeof value === 'string' && /^[\w.][\w.-]{0,63}$/.test(value),
  ],
  maxLinks: /* @__PURE__ */ integer(1),
  worker: [
    'function',
    'false or a function',
    (value) => value === false || typeof value === 'function',
  ],
  BroadcastChannel: FUNCTION,
  locks: [
    'Locks',
    'null or an object with request and query',
    (value) => value === null || hasMethods(value, 'request', 'query'),
  ],
};

/** Far more tabs than anybody has of one page; a link costs a channel and a waiting lock request. */
const MAX_LINKS = 64;
