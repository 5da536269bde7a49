import { BASE, buildPreview, servePreview } from '../docs/tools/preview.mjs';

const HEAD = `<!doctype html><html lang="en"><title>Doyen documentation</title>
<meta name="viewport" content="width=device-width"><meta name="color-scheme" content="light dark">
<style>main { max-width: 32rem; margin: 25vh auto; padding: 1rem; font: 1rem/1.5 system-ui }</style>`;
const BUILDING = `${HEAD}<main><h1>Building the documentation</h1>
<p>This takes up to a minute. The site will open here when it is ready.</p>
<progress aria-label="Building"></progress></main>
<script type="module">
  while ((await fetch(location.href)).status === 202) await new Promise((r) => setTimeout(r, 500));
  location.reload();
</script>`;
const FAILED = `${HEAD}<main><h1>The documentation could not be built</h1>
<p>Fix the error shown in the terminal, then run <code>npm start</code> again.</p></main>`;

/** Serves the documentation. Builds it on the first request, so that the demo starts quickly. */
export class DocsOnDemand {
  #stop = new AbortController();
  #build;
  #hasFailed = false;
  /** @type {Promise<void> | undefined} */
  #starting;
  /** @type {import('vite').PreviewServer | undefined} */
  #site;

  constructor(build = buildPreview) {
    this.#build = build;
  }

  /**
   * Returns whether the request was for the documentation.
   *
   * @param {import('node:http').IncomingMessage} request
   * @param {import('node:http').ServerResponse} response
   */
  handle(request, response) {
    if (!request.url?.startsWith(BASE)) return false;
    this.#starting ??= this.#start();
    const headers = { 'content-type': 'text/html; charset=utf-8', 'cache-control': 'no-store' };
    if (this.#site) this.#site.middlewares(request, response);
    else if (this.#hasFailed) response.writeHead(500, headers).end(FAILED);
    else response.writeHead(202, headers).end(BUILDING);
    return true;
  }

  async #start() {
    try {
      await this.#build(this.#stop.signal);
      this.#site = await servePreview();
    } catch (error) {
      this.#hasFailed = true;
      if (!this.#stop.signal.aborted) console.error(String(error));
    }
  }

  async close() {
    this.#stop.abort();
    await this.#starting;
    await this.#site?.close();
  }
}
