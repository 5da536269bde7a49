import { importServer, serveForever } from '../serve.mjs';

const { ChatServer } = await importServer('socket');
await serveForever('socket', new ChatServer());
