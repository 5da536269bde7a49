/** A common interface to all browsers, so that one suite can run in each. */
export interface TestBrowser<Tab extends TestTab = TestTab> {
  /**
   * Opens a foreground tab in the shared profile and waits for it to load. WebKit's is hidden,
   * unless `isVisible`.
   */
  open(url: string, options?: { isVisible: boolean }): Promise<Tab>;
  closeTabs(): Promise<void>;
  close(): Promise<void>;
  /** Starts a separate browser at `url`, with a persistent profile in the given directory. */
  start(options: { url: string; profile: string }): Promise<Killable>;
}

export interface TestTab {
  /** Runs a function in the page with one JSON-serializable argument. */
  evaluate<Result, Given = undefined>(
    run: (given: Given) => Result | Promise<Result>,
    given?: Given,
  ): Promise<Result>;
  navigate(url: string): Promise<void>;
  back(): Promise<void>;
  close(): Promise<void>;
  /** Kills the tab's process without firing events. In WebKit this ends the driver session. */
  kill(): Promise<void>;
}

export interface Killable {
  /** Kills all of the browser's processes and waits for it to exit. */
  kill(): Promise<void>;
}
