import { importServer, serveForever } from '../serve.mjs';

const { LoginServer } = await importServer('login');
await serveForever('login', new LoginServer());
