// Files that share a process keep its libraries. Their fixtures are evaluated again, because those
// register hooks, which would otherwise belong only to the first file that imports them.
import { vi } from 'vitest';

vi.resetModules();
