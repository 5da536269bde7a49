import { describe } from 'vitest';
import { startShared } from '../../../signaling/test/hosts/shared-host.ts';
import { accessContract } from './access.ts';

describe('on several instances with Redis', () => accessContract(() => startShared('redis')));
