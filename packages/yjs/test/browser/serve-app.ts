import { openSite, type Site } from '../../../../test-support/site.ts';

/** Serves the test app. */
export function serveApp(): Promise<Site> {
  return openSite(new URL('app/main.ts', import.meta.url), {
    esbuild: { format: 'iife' },
    html: (path) => (path === AWAY ? '<!doctype html><title>Away</title>' : PAGE),
    headers: { [FILE]: { 'content-disposition': 'attachment; filename="file"' } },
  });
}

/** A page without the test app. */
export const AWAY = '/away';
/** A download triggered by its response header. */
const FILE = '/file';
const PAGE = `<!doctype html><title>Yjs</title><script src="/main.js"></script>
<a id="download" href="/" download="page">Download</a> <a id="attachment" href="${FILE}">File</a>`;
