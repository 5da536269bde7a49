import { test } from 'vitest';
import { startServer } from './server.ts';

test('never ends', async () => {
  await startServer();
  spinForever();
});

function spinForever(): void {
  // The pauses only spare the other tests' CPU time. The event loop never gets a turn.
  for (;;) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
}
