import { expose } from '@doyen/core/shared';

expose(() => ({ ping: () => 'pong' }));
