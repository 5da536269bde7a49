import { importServer, servePages } from '../common/serve.mjs';

const { app, server, listen, DATA_DIR } = await importServer('boards');
// In production, serve the output of `vite build` with express.static() instead.
app.use(await servePages('boards', server, DATA_DIR));
console.log(`\nOpen this address, and again in a private window:\n\n  ${await listen()}\n`);
