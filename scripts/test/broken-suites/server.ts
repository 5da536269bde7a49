import { command } from '../../../test-support/programs/command.mjs';

const SERVER = `const server = require('node:net').createServer();
  server.listen(0, '127.0.0.1', () => console.log(server.address().port))`;

/** Starts a server in a process group of its own, as browsers have, and prints its port. */
export async function startServer(): Promise<void> {
  const port = await new Promise((onLine) => {
    void command(process.execPath, ['-e', SERVER], { limitMs: 120_000, quiet: true, onLine });
  });
  await new Promise((resolve) => process.stdout.write(`listening on ${port}\n`, resolve));
}
