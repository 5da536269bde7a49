import { bundleApp } from '../../../../test-support/site.ts';
import { type RealServer, serve } from '../real-server.ts';

/** Serves the test app and a y-websocket server from the same origin. */
export async function serveApp(): Promise<RealServer> {
  const app = await bundleApp(new URL('app/main.ts', import.meta.url), {
    esbuild: { format: 'iife' },
    html: (path) => (path === AWAY ? '<!doctype html><title>Away</title>' : PAGE),
    headers: { [FILE]: { 'content-disposition': 'attachment; filename="file"' } },
  });
  return serve(app);
}

/** A page without the test app. */
export const AWAY = '/away';
/** A download triggered by its response header. */
const FILE = '/file';
const PAGE = `<!doctype html><title>Yjs</title><script src="/main.js"></script>
<a id="download" href="/" download="page">Download</a> <a id="attachment" href="${FILE}">File</a>`;
