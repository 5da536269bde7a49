import { createServer } from 'node:net';
import { test } from 'vitest';

test('listens', () => void createServer().listen(0).close());
test('loads an addon', async () => void (await import('node-datachannel')));
