import type { DoyenNode, Member } from '@doyen/core';
import { useMemo, useSyncExternalStore } from 'react';

/**
 * Subscribes to a cluster's members, including this node.
 *
 * @param node - The result of {@link useNode}.
 * @returns The same array until a member changes. Empty if `node` is `null` and during server
 * rendering.
 * @example
 * const tabCount = useMembers(useNode('orders')).length;
 */
export function useMembers(node: DoyenNode | null): readonly Member[] {
  const { subscribe, getSnapshot } = useMemo(() => createStore(node), [node]);
  return useSyncExternalStore(subscribe, getSnapshot, () => NONE);
}

function createStore(node: DoyenNode | null) {
  let members = NONE;

  return {
    subscribe(changed: () => void): () => void {
      for (const type of EVENTS) node?.addEventListener(type, changed);
      return () => {
        for (const type of EVENTS) node?.removeEventListener(type, changed);
      };
    },
    getSnapshot(): readonly Member[] {
      // `node.members` may be a new array on every read.
      const next = node?.members ?? NONE;
      const isSame =
        next.length === members.length && next.every((member, index) => member === members[index]);
      if (!isSame) members = next;
      return members;
    },
  };
}

const NONE: readonly Member[] = [];
const EVENTS = [
  'memberjoin',
  'memberupdate',
  'membersuspect',
  'memberalive',
  'memberleave',
  'linkchange',
  'statechange',
] as const;
