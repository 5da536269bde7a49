import { type DoyenNode, join, MemoryNetwork, memory, quorum } from '@doyen/core';
import type { Store } from '@doyen/core/store';
import { replicated } from '@doyen/room/replicated';

// The application that wrote the stored samples. It added 'milk' and 'tea' in epoch 1.

export function joinAlone(mode: 'devices' | 'quorum', store?: Store): Promise<DoyenNode> {
  return join({
    cluster: `shop/${mode}`,
    id: 'a',
    transport: memory({ network: new MemoryNetwork() }),
    ...(store && { store }),
    ...(mode === 'quorum' && { election: quorum({ voters: ['a'] }) }),
  });
}

/** Adds items to the stored list, and leaves. */
export async function addItems(node: DoyenNode, ...items: string[]) {
  try {
    const list = replicated(node, 'list', [] as string[], {
      actions: { add: (draft, item: string) => draft.push(item) },
    });
    for (const item of items) await list.actions.add(item);
    return { items: list.value, epoch: node.leadership.epoch };
  } finally {
    await node.leave();
  }
}
