import { fileURLToPath } from 'node:url';
import { openSite, type Site } from '../../../../../../test-support/site.ts';

/** Serves the test app, its worker and signaling. The page at `/strict` forbids blob workers. */
export async function serveApp(): Promise<Site> {
  const main = new URL('app/main.ts', import.meta.url);
  const worker = new URL('app/worker.ts', import.meta.url);
  const site = await openSite(main, {
    esbuild: { entryPoints: [fileURLToPath(main), fileURLToPath(worker)], format: 'iife' },
    html: () => '<!doctype html><title>Doyen</title><script src="/main.js"></script>',
    headers: { '/strict': { 'content-security-policy': "worker-src 'self'" } },
  });
  site.startSignaling();
  return site;
}
