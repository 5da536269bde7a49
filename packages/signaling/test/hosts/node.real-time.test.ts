import { describe } from 'vitest';
import { signalingContract } from './contract.ts';
import { startNode } from './node-host.ts';

describe('S19: signaling on Node', () => signalingContract(startNode));
