import { importServer, serveForever } from '../common/serve.mjs';

const { createBackend } = await importServer('trpc');
const backend = createBackend();
setInterval(() => {
  const text = new Date().toISOString();
  backend.room.post(text, { topic: 'general', text });
}, 1000);
await serveForever('trpc', backend);
