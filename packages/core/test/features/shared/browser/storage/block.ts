/** Blocks this thread, without using a core, until the test's server answers. */
export function block(): void {
  const request = new XMLHttpRequest();
  request.open('POST', '/block', false);
  request.send();
}
