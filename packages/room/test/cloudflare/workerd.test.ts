import path from 'node:path';
import { startWorkerd } from '../../../../scripts/workerd.mjs';
import { describeServer } from '../server/suite.ts';

const source = { entryPoints: [path.join(import.meta.dirname, 'worker.js')] };
const worker = { source, objects: { ROOMS: 'Room' }, print: () => undefined };

describeServer('a Durable Object', async (folder) => async (port, vars) => {
  const workerd = await startWorkerd({ ...worker, folder, vars, ...(port && { port }) });
  return {
    port: workerd.port,
    kill: () => workerd.kill(),
    stop: () => workerd.kill(),
    async ask(...request) {
      const headers = { connection: 'close' };
      const options = { method: 'POST', body: JSON.stringify(request), headers };
      return (await fetch(`http://127.0.0.1:${workerd.port}/control`, options)).json();
    },
  };
});
