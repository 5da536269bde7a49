import { describe } from 'vitest';
import { startWorkerdHost } from '../../../signaling/test/hosts/workerd-host.ts';
import { accessContract } from './access.ts';

describe('on Durable Objects', () => accessContract(startWorkerdHost));
