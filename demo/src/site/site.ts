/**
 * What depends on where the pages are served from. Import it from `#site`, which package.json maps
 * to served.ts, or to hosted.ts in the build for a static host.
 */
export interface Site {
  /** Resolves once the page can reach its servers. Otherwise it tells the visitor, and rejects. */
  start(): Promise<void>;
  /** Returns this page's address for other devices. Absent if they cannot join. */
  readonly linkForOthers?: () => Promise<string>;
  /** A sentence that tells a visitor how to bring back a server that does not respond. */
  readonly remedy: string;
}
