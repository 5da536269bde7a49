import type { FencingToken } from '../../src/fence/index.ts';

export function token(epoch: number, holder = 'x', cluster = 'c'): FencingToken {
  return { cluster, epoch, holder };
}
