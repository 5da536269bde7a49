import { test } from 'vitest';
import { startServer } from './server.ts';

test('never ends', async () => {
  await startServer();
  spinForever();
});

function spinForever(): void {
  for (;;);
}
