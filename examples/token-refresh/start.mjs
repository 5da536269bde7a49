import { importServer, serveForever } from '../common/serve.mjs';

const { LoginServer } = await importServer('token-refresh');
await serveForever('token-refresh', new LoginServer());
