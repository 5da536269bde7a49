/** A transport listens to these changes of its page. */
interface PageListener {
  /** The page goes. */
  hide(): void;
  /** The page is back from the back/forward cache. */
  show(): void;
  /** The network is back. */
  online?(): void;
}

/** Watches the page until `signal` aborts. Workers and Node have no such events. */
export function watchPage(listener: PageListener, signal: AbortSignal): void {
  const page: Partial<Pick<EventTarget, 'addEventListener'>> = globalThis;
  const on = (type: string, react: (event: Event) => void) =>
    page.addEventListener?.(type, react, { signal });
  // The node listens to `pagehide` since before it started this transport, so it has already said goodbye.
  on('pagehide', () => listener.hide());
  on('pageshow', (event) => {
    if ((event as PageTransitionEvent).persisted) listener.show();
  });
  on('online', () => listener.online?.());
}
