import { buildPreview, servePreview } from '../tools/preview.mjs';

/** Builds and serves the site once for all specs. DOCS_BUILT=1 reuses the previous build. */
export default async function setup(): Promise<() => Promise<void>> {
  if (!process.env['DOCS_BUILT']) await buildPreview(undefined, { hasDemo: true });
  const server = await servePreview();
  process.env['DOCS_URL'] = server.resolvedUrls?.local[0];
  return () => server.close();
}
