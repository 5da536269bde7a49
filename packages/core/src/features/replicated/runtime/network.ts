import type { Member } from '../../../base/member.ts';
import { REPLICATION_CHANNEL } from '../../../node/channel.ts';
import type { DoyenNode } from '../../../node/node.ts';
import type { Message } from '../protocol/messages.ts';
import { parsePacket } from '../protocol/schema.ts';

export function sendPacket(node: DoyenNode, to: Member, state: string, message: Message): void {
  const data = encoder.encode(JSON.stringify([state, message]));
  node.engine.send({ channel: REPLICATION_CHANNEL, to: to.id, data, epoch: 0 });
}

/** Returns `null`, and reports a violation, if the packet is malformed. */
export function decodePacket(node: DoyenNode, from: Member, data: Uint8Array) {
  try {
    return parsePacket(decoder.decode(data));
  } catch (error) {
    reportViolation(node, from.instance, error);
    return null;
  }
}

export function reportViolation(node: DoyenNode, instance: string, error: unknown): void {
  const peer = node.members.find((member) => member.instance === instance)?.id ?? instance;
  const detail = `invalid replication message: ${String(error).slice(0, 200)}`;
  node.featureHost.violation(peer, 'R18', detail);
}

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true });
