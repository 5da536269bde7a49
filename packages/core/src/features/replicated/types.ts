// immer has types with these names. Its `Immutable` fails on recursive unions, and its `Draft` cannot
// be named in the declarations of an application that does not depend on immer itself.

/** The deeply writable form of a JSON value, which an action modifies. */
export type Draft<T> = T extends string | number | boolean
  ? T
  : T extends readonly (infer Item)[]
    ? Item[] extends T
      ? Draft<Item>[]
      : { -readonly [Index in keyof T]: Draft<T[Index]> }
    : T extends object
      ? { -readonly [Key in keyof T]: Draft<T[Key]> }
      : T;

/** A deeply read-only JSON value. */
export type Immutable<T> = T extends string | number | boolean
  ? T
  : T extends readonly (infer Item)[]
    ? Item[] extends T
      ? readonly Immutable<Item>[]
      : { readonly [Index in keyof T]: Immutable<T[Index]> }
    : T extends object
      ? { readonly [Key in keyof T]: Immutable<T[Key]> }
      : T;

/** The member that called an action. */
export interface ActionCaller {
  readonly id: string;
  /** Changes when the member restarts or reloads, even if `id` does not. */
  readonly instance: string;
  /** The member's metadata at the time of the call. */
  readonly meta?: unknown;
}

/** The third argument of an action. */
export interface ActionContext {
  /** The caller or, in a timer, the caller of the action that scheduled it. */
  readonly from: ActionCaller;
  /** Whether a timer is running the action. */
  readonly isTimer: boolean;
  /**
   * The state's clock, in milliseconds. It starts at the first leader's `Date.now()`, and never
   * goes backward, whatever the clocks of later leaders say.
   */
  readonly now: number;
  /**
   * Schedules an action. The timer is committed with this action and survives failover. It cannot
   * be canceled, so the scheduled action should check whether it still applies.
   *
   * @param delayMs - The minimum delay on the state's clock.
   * @param action - The name of one of this state's actions.
   * @param input - That action's input.
   * @throws {@link DoyenError} `method-not-found`, `invalid-value`, or `too-large` above 10,000 timers.
   */
  after(delayMs: number, action: string, input?: unknown): void;
}

/**
 * A state's actions, by name. Each one modifies `draft` synchronously and may return a result. If it
 * throws, nothing changes. It can run again after a failover, so it must not have side effects.
 */
export interface Actions<State> {
  // biome-ignore lint/suspicious/noExplicitAny: each action declares its own input type.
  readonly [name: string]: (draft: Draft<State>, input: any, call: ActionContext) => unknown;
}

/** Options for `replicated()`. */
export interface ReplicatedOptions<State, A extends Actions<State>> {
  readonly actions: A;
  /**
   * The version of the state's shape and actions. The candidate with the highest version runs the
   * actions, and older code never modifies a newer state.
   * @defaultValue 0
   */
  readonly version?: number;
  /**
   * Synchronously converts a copy of an older state to this version. If it throws, the state is
   * unchanged. Without it, the value carries over as it is.
   */
  // biome-ignore lint/suspicious/noExplicitAny: only the application knows its earlier shapes.
  readonly migrate?: (previous: any, previousVersion: number) => NoInfer<State>;
}

/** Options for one call of an action. */
export interface ActionOptions {
  /** Stops waiting. An action that has already been sent may still take effect. */
  readonly signal?: AbortSignal;
  /**
   * How long to wait for the commit, in milliseconds. Long pauses of this member do not count.
   * @defaultValue 30000
   */
  readonly timeoutMs?: number;
}

/** The callable form of {@link Actions}: each function takes the input and resolves to the result. */
export type BoundActions<A> = {
  readonly [Name in keyof A]: A[Name] extends (draft: never, ...rest: infer Rest) => infer Result
    ? Rest extends []
      ? (input?: undefined, options?: ActionOptions) => Promise<Result>
      : undefined extends Rest[0]
        ? (input?: Rest[0], options?: ActionOptions) => Promise<Result>
        : (input: Rest[0], options?: ActionOptions) => Promise<Result>
    : never;
};

/** One of this member's resolved calls that a rollback affects. */
export interface RolledBackCall<Name = string, Input = unknown> {
  /** The action's name. */
  readonly name: Name;
  readonly input: Input;
  /**
   * - `undone`: the winning side never ran it.
   * - `rerun`: both sides ran it, and the winning side may have had a different result or an error.
   * - `unknown`: the winning side no longer remembers. Check the state.
   */
  readonly fate: 'undone' | 'rerun' | 'unknown';
}

/** A {@link RolledBackCall} of any of the actions `A`. Checking `name` narrows `input`. */
export type RolledBackCallOf<A> = unknown extends A
  ? RolledBackCall
  : {
      [Name in keyof A & string]: RolledBackCall<
        Name,
        A[Name] extends (draft: never, input: infer Input, call: never) => unknown ? Input : never
      >;
    }[keyof A & string];

/** A partition has healed, and the winning side's state has replaced the one that this member saw. */
export interface RollbackEvent<State, A = unknown> extends Event {
  /** The discarded value. `value` is already the winner's. */
  readonly previous: Immutable<State>;
  /** This member's affected calls, oldest first. Empty if only other members' actions were lost. */
  readonly calls: readonly RolledBackCallOf<A>[];
  /** Whether earlier calls were affected too. A member remembers its last 1,000, up to 4 MiB. */
  readonly isTruncated: boolean;
}

/** Events of a replicated state. */
export interface ReplicatedEventMap<State, A = unknown> {
  /** `value` or its version has changed, or the state has become ready. */
  change: Event;
  /** Fires before `change`. Never fires among tabs or with `quorum()`. */
  rollback: RollbackEvent<State, A>;
}
