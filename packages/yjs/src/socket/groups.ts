// Finds or creates the group for a socket, on the application's node or among the browser's tabs.
import type { DoyenNode } from '@doyen/core';
import { join } from '@doyen/core/tabs';
import type { Target } from './connection.ts';
import { Group } from './group.ts';
import { CHANNEL, decode, encode } from './messages.ts';
import { warnOnce } from './warnings.ts';

/**
 * Returns the group that shares a connection with the other tabs. Each key has its own cluster,
 * because a single cluster could elect a tab that has not opened this URL.
 */
export function groupAmongTabs(key: string, target: Target): Group {
  const known = tabGroups.get(key);
  if (known) return known;

  const group = register(tabGroups, key, target);
  const { signal } = group.lifetime;
  join({ cluster: `yjs/${key}`, signal }).then(
    (node) => {
      if (signal.aborted) return;

      // The application cannot listen to this internal node, so log its faults. Each is logged only
      // once, because every document has its own node and would repeat the same warning.
      node.addEventListener('fault', ({ code, message }) => warnOnce(code, message));
      groupsOn(node).set(key, group);
      start(group, node);
    },
    (cause) => group.end('join-failed', cause),
  );
  return group;
}

export function groupOnNode(node: DoyenNode, key: string, target: Target): Group {
  const groups = groupsOn(node);
  const known = groups.get(key);
  if (known) return known;
  const group = register(groups, key, target);
  start(group, node);
  return group;
}

/** Returns a node's groups by key. From the first call on, the node answers the other members. */
export function groupsOn(node: DoyenNode): Map<string, Group> {
  const known = nodeGroups.get(node);
  if (known) return known;

  const groups = new Map<string, Group>();
  nodeGroups.set(node, groups);

  const channel = node.channel(CHANNEL);
  channel.addEventListener('message', ({ from, data }) => {
    const message = decode(data);
    if (!message) return;

    const { key, id, type } = message;
    const group = groups.get(key);
    if (group) {
      group.receive(from.id, message);
    } else if (type === 'attach' && key.length <= MAX_KEY_LENGTH) {
      // This page serves only the URLs that it has opened itself. Otherwise, any member could make
      // it connect, with its cookies, to an address of that member's choice (Y39).
      channel.send(from.id, encode({ type: 'unshare', reason: 'unknown-url', key, id }));
    }
  });

  return groups;
}

function register(groups: Map<string, Group>, key: string, target: Target): Group {
  const group = new Group(key, target);
  groups.set(key, group);
  group.lifetime.signal.addEventListener('abort', () => groups.delete(key));
  return group;
}

function start(group: Group, node: DoyenNode): void {
  group.start(node);
  node.addEventListener(
    'statechange',
    ({ state, error }) => {
      if (state !== 'left' && state !== 'failed') return;
      const reason = error?.code === 'storage-cleared' ? error.code : 'node-ended';
      // A node also leaves when its page unloads. The delay lets the group's `pagehide` listener
      // end the sockets silently first, so that their providers do not see them close.
      setTimeout(() => group.end(reason, error));
    },
    { signal: group.lifetime.signal },
  );
}

const tabGroups = new Map<string, Group>();
const nodeGroups = new WeakMap<DoyenNode, Map<string, Group>>();
const MAX_KEY_LENGTH = 64;
