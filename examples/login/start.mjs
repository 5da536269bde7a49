import { importServer, serveForever } from '../common/serve.mjs';

const { LoginServer } = await importServer('login');
await serveForever('login', new LoginServer());
