// What the other packages need from a node's engine, which the published types leave out.
import type { DoyenNode } from './node.ts';

/** Keeps a node from resting, however quiet its room is (M26b). */
export function keepHeartbeats(node: DoyenNode): void {
  node.featureHost.engine.keepHeartbeats?.();
}

/** Runs `callback` in a later task of the node's host. Unlike a timer, that is never throttled. */
export function nextTaskOn(node: DoyenNode, callback: () => void): void {
  node.featureHost.engine.host.nextTask(callback);
}
