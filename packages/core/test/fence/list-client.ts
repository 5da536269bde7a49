import type { FunctionFence } from '../../src/fence/index.ts';
import type { FenceClient } from '../../src/testing/contracts/fence-contract.ts';

/** Creates a client that appends to an in-memory list through a function fence. */
export function listClient(fence: FunctionFence, texts: Pick<string[], 'push'>): FenceClient {
  return {
    fence,
    append: (token, text) => fence.admit(token, () => texts.push(text)),
    appendAndFail: (token, text) =>
      fence.admit(token, () => {
        texts.push(text);
        throw new Error('failed');
      }),
  };
}
