/**
 * Blocks a page's main thread for `ms` without using a core. The page must come from `bundleApp()`
 * and run in Chromium, because Firefox still runs some tasks during a synchronous request.
 */
export function blockFor(ms: number): void {
  const request = new XMLHttpRequest();
  request.open('GET', `/delay/${ms}`, false);
  request.send();
}
