import type { Member } from '@doyen/core';
import { type FeatureHost, REPLICATION_CHANNEL, SERVER_ID } from '@doyen/core/internal';
import type { Message } from '../protocol/messages.ts';
import { parsePacket } from '../protocol/schema.ts';
import { decodeFrame, type Frame, isFrame } from '../transfer/frames.ts';
import { decodeUtf8, encodeUtf8 } from '../transfer/utf8.ts';
import { checkVisitorPacket } from './visitor-limits.ts';

export function sendPacket(node: FeatureHost, to: Member, state: string, message: Message): void {
  sendBytes(node, to, encodePacket(state, message));
}

export function sendBytes(node: FeatureHost, to: Member, data: Uint8Array): void {
  const { id, instance } = to;
  node.engine.send({ channel: REPLICATION_CHANNEL, to: id, instance, data, epoch: 0 });
}

export function encodePacket(state: string, message: Message): Uint8Array {
  const data = INPUTS.get(message) ?? encodeUtf8(JSON.stringify([state, message]));
  // Every follower is sent the same input, and its bytes are kept for some time.
  if (message.type === 'input') INPUTS.set(message, data);
  return data;
}

/**
 * Parses the result of a transfer. Returns `null` for a later release's type of message.
 *
 * @throws if it is not a message about this state.
 */
export function decodeMessage(state: string, data: Uint8Array): Message | null {
  const packet = parsePacket(decodeUtf8(data));
  if (!packet) return null;

  const [name, message] = packet;
  if (name !== state) throw new Error('a transfer contains a message about another state');
  return message;
}

/** Returns `null` if the packet has an unknown type, or is malformed, which is a violation. */
export function decodePacket(
  node: FeatureHost,
  from: Member,
  data: Uint8Array,
): readonly [state: string, content: Message | Frame] | null {
  try {
    if (node.id === SERVER_ID) checkVisitorPacket(data);
    return isFrame(data) ? decodeFrame(data) : parsePacket(decodeUtf8(data));
  } catch (error) {
    reportViolation(node, from.instance, error);
    return null;
  }
}

export function reportViolation(node: FeatureHost, instance: string, error: unknown): void {
  const peer = node.engine.members.find((member) => member.instance === instance)?.id ?? instance;
  const detail = `invalid replication message: ${String(error).slice(0, 200)}`;
  node.violation(peer, 'R18', detail);
}

const INPUTS = new WeakMap<Message, Uint8Array>();
