import { importServer, serveForever } from '../serve.mjs';

const { EventServer } = await importServer('event-source');
await serveForever('event-source', new EventServer());
