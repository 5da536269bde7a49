import { setTimeout as sleep } from 'node:timers/promises';
import { test } from 'vitest';

for (let second = 1; second <= 25; second += 1) test(`second ${second}`, () => sleep(1000));
