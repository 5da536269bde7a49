import { once } from 'node:events';
import {
  BASE,
  buildPreview,
  installPreview,
  isPreviewInstalled,
  servePreview,
} from '../docs/tools/preview.mjs';

const HEAD = `<!doctype html><html lang="en"><title>Doyen documentation</title>
<meta name="viewport" content="width=device-width">`;
const NOTICE = `${HEAD}<meta name="color-scheme" content="light dark">
<style>main { max-width: 32rem; margin: 25vh auto; padding: 1rem; font: 1rem/1.5 system-ui }</style>`;
const UNTIL_BUILT = `while ((await fetch(location.href, { method: 'HEAD' })).status === 202)
  await new Promise((resolve) => setTimeout(resolve, 500));`;
const INSTALLING = `${NOTICE}<main><h1>Installing the documentation’s tools</h1>
<p>This happens only once, and the terminal shows its progress. The page will open here.</p>
<progress aria-label="Installing"></progress></main>
<script type="module">while ((await fetch(location.href, { method: 'HEAD' })).status === 503)
  await new Promise((resolve) => setTimeout(resolve, 500));
location.reload();</script>`;
const BUILDING = `${NOTICE}<main><h1>Building the reference</h1>
<p>This can take a few minutes, and the page will open here when it is ready.
You can <a href="${BASE}">read the guides</a> in the meantime.</p>
<progress aria-label="Building"></progress></main>
<script type="module">${UNTIL_BUILT} location.reload();</script>`;
// Reloading would interrupt the reader, whose next click opens the built site anyway.
const BANNER = `${HEAD}<p role="status" style="padding: 8px 24px; background: var(--vp-c-brand-soft); text-align: center">
Search, diagrams, the live election and the API reference are still being built.</p>
<script type="module">${UNTIL_BUILT}
document.querySelector('[role=status]').textContent = 'The build has finished. Reload this page to see the result.';</script>`;
const FAILED = `${NOTICE}<main><h1>The documentation could not be built</h1>
<p>Fix the error shown in the terminal, then run <code>npm start</code> again.</p></main>`;
const DEMO_URL = new RegExp(`^${BASE}demo(?:/([\\w.-]*))?(\\?.*)?$`);
const HEADERS = { 'content-type': 'text/html; charset=utf-8', 'cache-control': 'no-store' };

/**
 * Serves the documentation. Installs and builds it on the first request, so that the demo starts
 * quickly. It responds with status 503 during the installation. Until the build ends, it responds
 * with status 202 and a plain version of the page, if there is one.
 */
export class DocsOnDemand {
  #stop = new AbortController();
  #install;
  #build;
  #isInstalled;
  #hasFailed = false;
  /** @type {Promise<void> | undefined} */
  #starting;
  /** @type {import('vite').PreviewServer | undefined} */
  #site;
  /** @type {Promise<(pathname: string) => string | undefined> | undefined} */
  #plainPages;

  constructor({
    isInstalled = isPreviewInstalled(),
    install = installPreview,
    build = buildPreview,
  } = {}) {
    this.#isInstalled = isInstalled;
    this.#install = install;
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

    // The published site contains a static copy of the demo. Here, its links open the real one.
    const demoUrl = DEMO_URL.exec(request.url);
    if (demoUrl) {
      const [, page = '', query = ''] = demoUrl;
      response.writeHead(302, { location: `/${page}${query}` }).end();
      return true;
    }

    this.#starting ??= this.#start();
    if (this.#site) this.#site.middlewares(request, response);
    else if (this.#hasFailed) response.writeHead(500, HEADERS).end(FAILED);
    else if (!this.#isInstalled) response.writeHead(503, HEADERS).end(INSTALLING);
    else if (request.method === 'HEAD') response.writeHead(202, HEADERS).end();
    else void this.#standIn(request.url).then((html) => response.writeHead(202, HEADERS).end(html));
    return true;
  }

  /** @param {string} url */
  async #standIn(url) {
    try {
      // Imported lazily, because loading VitePress would delay the demo's start.
      this.#plainPages ??= import('../docs/tools/plain-pages.mjs').then(({ loadPlainPages }) =>
        loadPlainPages(),
      );
      const page = (await this.#plainPages)(url.replace(/\?.*/, ''));
      if (page) return BANNER + page;
    } catch (error) {
      console.error(`Cannot show ${url} before the documentation is built:`, error);
    }
    return BUILDING;
  }

  async #start() {
    const { signal } = this.#stop;
    try {
      // Ctrl-C must not wait for the installation, which ends with this process.
      if (!this.#isInstalled) await Promise.race([this.#install(), once(signal, 'abort')]);
      signal.throwIfAborted();
      this.#isInstalled = true;

      await this.#build(signal);
      this.#site = await servePreview();
    } catch (error) {
      this.#hasFailed = true;
      if (!signal.aborted) console.error(String(error));
    }
  }

  async close() {
    this.#stop.abort();
    await this.#starting;
    await this.#site?.close();
  }
}
