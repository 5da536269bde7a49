import { buildPreview, servePreview } from '../tools/preview.mjs';

/** Builds and serves the site once for all specs. DOCS_BUILT=1 reuses the previous build. */
export default async function setup(): Promise<() => Promise<void>> {
  // On a slow machine, a silent build would look like a suite that has hung.
  const options = { hasDemo: true, output: process.stdout };
  if (!process.env['DOCS_BUILT']) await buildPreview(undefined, options);
  const server = await servePreview();
  process.env['DOCS_URL'] = server.resolvedUrls?.local[0];
  return () => server.close();
}
