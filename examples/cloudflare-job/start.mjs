import path from 'node:path';
import { prepare } from '../common/serve.mjs';
import { startPlatform } from './platform.mjs';

await prepare();
const { port } = await startPlatform({
  folder: path.join(import.meta.dirname, 'node_modules/.workerd'),
});
console.log(
  `The first time, open http://127.0.0.1:${port} to start the job. After a restart, it resumes by itself.`,
);
