import type { DoyenNode } from '../../node/node.ts';
import { endpointOf } from './endpoint.ts';

/**
 * If this node leads but lacks a service, hands over to a member that has it and all of this
 * node's.
 */
export function handOverService(node: DoyenNode, name: string): void {
  endpointOf(node, 'handOverService()').server.handOverMissing(name);
}
