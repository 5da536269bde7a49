import { importServer } from '../common/serve.mjs';

await importServer('boards', 'server/import.ts');
