/** A browser that tests drive: the same for all, so that one suite runs in each. */
export interface TestBrowser<Tab extends TestTab = TestTab> {
  /** One more tab of one profile, in front of the others; resolves once its page has loaded. */
  open(url: string): Promise<Tab>;
  closeTabs(): Promise<void>;
  close(): Promise<void>;
  /** Starts another one, as a user would: at one page, with a profile that is kept in a folder. */
  start(options: { url: string; profile: string }): Promise<Killable>;
}

export interface TestTab {
  /** Runs something in the page, which is given one value of plain JSON. */
  evaluate<Result, Given = undefined>(
    run: (given: Given) => Result | Promise<Result>,
    given?: Given,
  ): Promise<Result>;
  navigate(url: string): Promise<void>;
  /** To the page before. */
  back(): Promise<void>;
  close(): Promise<void>;
  /** Ends the tab's process: no event, no goodbye. In WebKit no tab can be driven from then on. */
  kill(): Promise<void>;
}

export interface Killable {
  /** Ends all its processes at once, as the system would; resolves when it is gone. */
  kill(): Promise<void>;
}
