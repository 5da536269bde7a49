import { buildPages } from '../common/serve.mjs';

// The server looks for dist/ and its databases in the current folder.
process.chdir(import.meta.dirname);
await buildPages('yjs-documents');
await import('./server.ts');
