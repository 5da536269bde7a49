/** The key under which `useListen()` passes {@link HookOptions} to `listen()`. */
export const HOOK_OPTIONS: unique symbol = /* @__PURE__ */ Symbol.for('doyen.hookOptions');

/** What a component knows, and `listen()` does not. */
export interface HookOptions {
  /** Whether it has listened before, and has kept its state while it did not (H15a). */
  readonly isResuming: boolean;
}
