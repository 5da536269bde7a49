import type { ServerResponse } from 'node:http';
import { fileURLToPath } from 'node:url';
import { bundleApp, Site } from '../../../../../../../test-support/site.ts';

/** Serves the page and its worker. `onBlock` receives the request on which a thread is blocking. */
export async function serve(onBlock?: (response: ServerResponse) => void): Promise<Site> {
  const entryPoints = ['page.ts', 'worker.ts'].map((file) =>
    fileURLToPath(new URL(file, import.meta.url)),
  );
  const app = await bundleApp(new URL('page.ts', import.meta.url), { esbuild: { entryPoints } });
  return Site.listen((request, response) => {
    if (request.url === '/block') onBlock?.(response);
    else app(request, response);
  });
}
