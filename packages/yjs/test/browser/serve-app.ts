import { bundleApp } from '../../../../test-support/site.ts';
import { type RealServer, serve } from '../real-server.ts';

/** A y-websocket server, and under its address the page of the tests, a file and another page. */
export async function serveApp(): Promise<RealServer> {
  const app = await bundleApp(new URL('app/main.ts', import.meta.url), {
    esbuild: { format: 'iife' },
    html: (path) => (path === AWAY ? '<!doctype html><title>Away</title>' : PAGE),
    headers: { [FILE]: { 'content-disposition': 'attachment; filename="file"' } },
  });
  return serve(app);
}

/** A page where nothing of the tests is. */
export const AWAY = '/away';
/** Something that browsers load down, whether the link says so or only the answer. */
const FILE = '/file';
const PAGE = `<!doctype html><title>Yjs</title><script src="/main.js"></script>
<a id="download" href="/" download="page">Download</a> <a id="attachment" href="${FILE}">File</a>`;
