/**
 * Blocks the page between each `beforeinput` and its edit, as a slow device would. CodeMirror's
 * own repair of an edit that spans lines works only if it follows within 50 ms. Runs in the page.
 */
export function delayInput(): void {
  addEventListener('beforeinput', () => {
    const until = performance.now() + 80;
    while (performance.now() < until);
  });
}
