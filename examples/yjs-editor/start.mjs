import { buildPages, importServer } from '../common/serve.mjs';

// The server looks for dist/ and documents/ in the current folder.
process.chdir(import.meta.dirname);
await buildPages('yjs-editor');
await importServer('yjs-editor', 'server.mjs');
