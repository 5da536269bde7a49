import * as v from 'valibot';
import type { Removal, Verdict } from '../hub/hub.ts';
import type { SignalingLimits } from '../hub/limits.ts';
import { checkRemoval } from '../hub/permission.ts';
import { CLOSE, iceServers, id, isRoomId, ref } from '../protocol/protocol.ts';
import { count, parseJson, read } from '../protocol/schema.ts';

/** Instances that one instance knows at a time. */
export const MAX_INSTANCES = 128;
/** Length of a message between instances; NATS carries no more. */
const MAX_MESSAGE_LENGTH = 1024 * 1024;
// JSON quotes the texts of clients twice, which may make them seven times as long. With these limits a
// message with them still fits.
const MAX_SHARED_ROOM_PEERS = 128;
const MAX_SHARED_FRAME_BYTES = 128 * 1024;

// A socket throws when it is closed with a code that is not allowed, or with a longer reason.
const closeCode = v.picklist(Object.values<number>(CLOSE));
const reason = v.pipe(v.string(), v.maxBytes(123));
const room = v.pipe(v.string(), v.check(isRoomId));

const verdict: v.GenericSchema<unknown, Verdict> = v.union([
  v.object({
    isAllowed: v.literal(true),
    iceServers: v.exactOptional(iceServers),
    user: v.exactOptional(v.string()),
    validMs: v.exactOptional(count),
  }),
  v.object({ isAllowed: v.literal(false), isRetryable: v.exactOptional(v.boolean()) }),
]);

/** `Instances` adds these fields. The number is that of the socket at the instance to which its client is connected. */
const stamp = { from: id, generation: count, number: count, socket: count };
const hello = v.object({ type: v.literal('hello'), token: v.exactOptional(v.string()) });
const signal = v.object({ from: id, ref: v.exactOptional(ref) });
const who = v.custom<Removal>((value) => {
  try {
    checkRemoval(value);
    return true;
  } catch {
    return false;
  }
});

const instanceMessage = v.variant('type', [
  // On the channel of all instances.
  v.object({
    type: v.literal('beat'),
    from: id,
    number: count,
    links: v.pipe(
      v.array(v.object({ to: id, generation: count, sent: count })),
      v.maxLength(MAX_INSTANCES),
      v.readonly(),
    ),
  }),
  v.object({ type: v.literal('leave'), from: id }),
  v.object({ type: v.literal('remove'), from: id, request: count, who }),
  // To the instance that requested a removal.
  v.object({ type: v.literal('removed'), from: id, request: count }),
  // To the owner of a room: what happened to a socket.
  v.object({ type: v.literal('open'), ...stamp, room, address: v.string() }),
  v.object({ type: v.literal('message'), ...stamp, text: v.string() }),
  v.object({ type: v.literal('closed'), ...stamp, code: count, reason: v.exactOptional(reason) }),
  v.object({ type: v.literal('verdict'), ...stamp, verdict }),
  v.object({ type: v.literal('unsent'), ...stamp, signal }),
  // From the owner of a room: what its hub wants done.
  v.object({
    type: v.literal('send'),
    ...stamp,
    text: v.string(),
    signal: v.exactOptional(signal),
  }),
  v.object({ type: v.literal('close'), ...stamp, code: closeCode, reason }),
  v.object({ type: v.literal('authorize'), ...stamp, hello }),
]);

/** Everything that one instance tells another. */
export type InstanceMessage = Readonly<v.InferOutput<typeof instanceMessage>>;
/** Says that an instance lives, whom it hears, and how much it has sent to each. */
export type Beat = Extract<InstanceMessage, { type: 'beat' }>;
/** What two instances tell each other of one socket. */
export type SocketMessage = Extract<InstanceMessage, { socket: number }>;

type Unstamped<Message> = Message extends unknown
  ? Omit<Message, 'from' | 'generation' | 'number'>
  : never;
/** A message about a socket, before `Instances` adds the sender and the numbers of the link. */
export type SocketNews = Unstamped<SocketMessage>;

/** @throws RangeError for limits that would allow clients more than a backplane can carry. */
export function checkSharedLimits({ maxRoomPeers, maxMessageBytes }: SignalingLimits): void {
  const bounds = [
    ['maxRoomPeers', maxRoomPeers, MAX_SHARED_ROOM_PEERS],
    ['maxMessageBytes', maxMessageBytes, MAX_SHARED_FRAME_BYTES],
  ] as const;
  for (const [name, limit, max] of bounds)
    if (limit > max)
      throw new RangeError(`limits.${name} must be at most ${max} with a backplane, got ${limit}`);
}

/** Reads what came over a backplane; `undefined` for anything but a message. Never throws. */
export function parseInstanceMessage(json: string): InstanceMessage | undefined {
  if (json.length > MAX_MESSAGE_LENGTH) return undefined;
  return read(instanceMessage, parseJson(json));
}
