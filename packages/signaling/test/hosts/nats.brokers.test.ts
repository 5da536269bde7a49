import { describe } from 'vitest';
import { signalingContract } from './contract.ts';
import { startShared } from './shared-host.ts';

describe('S19: signaling on several instances with NATS', () =>
  signalingContract(() => startShared('nats')));
