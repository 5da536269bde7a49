import { importServer, serveForever } from '../common/serve.mjs';

const { createBackend } = await importServer('graphql');
await serveForever('graphql', createBackend());
