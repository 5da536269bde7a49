import { importServer, servePages } from '../common/serve.mjs';

const { app, server, listen, DATA_DIR } = await importServer('express-rooms');
// In production, serve the output of `vite build` with express.static() instead.
app.use(await servePages('express-rooms', server, DATA_DIR));
console.log(`\nOpen this address, and again in a private window:\n\n  ${await listen()}\n`);
