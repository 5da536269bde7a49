import { describe } from 'vitest';
import { signalingContract } from './contract.ts';
import { startWorkerdHost } from './workerd-host.ts';

describe('S19: signaling on Durable Objects', () => signalingContract(startWorkerdHost));
