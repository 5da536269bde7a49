import { importServer, serveForever } from '../serve.mjs';

const { createBackend } = await importServer('graphql');
await serveForever('graphql', createBackend());
