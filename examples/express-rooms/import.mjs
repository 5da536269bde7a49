import { importServer } from '../common/serve.mjs';

await importServer('express-rooms', 'server/import.ts');
