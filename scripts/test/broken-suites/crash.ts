import { test } from 'vitest';
import { startServer } from './server.ts';

test('kills the test runner', async () => {
  await startServer();
  // The runner relays this worker's output, so the port is printed by the time that it crashes.
  await new Promise((resolve) => setTimeout(resolve, 1000));
  process.kill(process.ppid, 'SIGKILL');
});
