import { importServer } from '../serve.mjs';

await importServer('boards', 'server/import.ts');
