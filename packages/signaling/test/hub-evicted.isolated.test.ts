import { vi } from 'vitest';

// Reruns the hub tests, evicting the hub after every step.
vi.mock('./hub-driver.ts', async (original) => {
  const module = await original<typeof import('./hub-driver.ts')>();
  return { ...module, HubDriver: module.EvictedDriver };
});

await import('./hub.test.ts');
await import('./hub-users.test.ts');
