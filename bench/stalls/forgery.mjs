// These are the messages that a modified page could send. None waits for an acknowledgment, so a
// load ends even if the server drops them.
import { SERVER_ID } from '@doyen/core/internal';

const REPLICATION_CHANNEL = 'doyen/replicated';
const PRESENCE_CHANNEL = 'doyen/presence';
const PART_BYTES = 60 * 1024;
/** Empty arrays give the server the most objects to allocate for each byte. */
const ITEM = '[],';
/** A packed message repeats a run of this length from an earlier transfer. */
const RUN_BYTES = 60_000;

/** Marks the place in a message that is filled with `[[],[],…]` when it is encoded. */
export const FILLER = '<filler>';

/** Takes over a page's replication messages. */
export class Forger {
  /** Receives each small message that the page sends, and returns whether to let it through. */
  intercept = () => true;
  #send;
  /** This starts above the ids of the page's own transfers, or the server would ignore it. */
  #transferId = 1000;

  constructor({ node: { engine } }) {
    this.#send = engine.send.bind(engine);
    engine.send = (outgoing) => {
      if (outgoing.channel !== REPLICATION_CHANNEL) return this.#send(outgoing);
      const [header] = Buffer.from(outgoing.data).toString().split('\n', 1);
      return this.intercept(JSON.parse(header)[1]) ? this.#send(outgoing) : undefined;
    };
  }

  /** Sends a message in one packet, however large it is. */
  sendWhole(message, fillerBytes = 0) {
    this.#sendPacket(encode(['room', message], fillerBytes));
  }

  /** Sends a message in parts, as pages do with a large one. */
  sendInParts(message, fillerBytes = 0) {
    this.#transfer({ kind: message.type }, encode(['room', message], fillerBytes));
  }

  /** Sends a small transfer, and then a message whose filler consists of references to it. */
  sendPacked(message, fillerBytes) {
    const source = encode(['room', STALE_CALL], RUN_BYTES);
    const sourceId = this.#transfer({ kind: 'calls' }, source);
    const offset = source.indexOf(ITEM);
    const [before, after] = JSON.stringify(['room', message]).split(`"${FILLER}"`);
    const instructions = [instruction(`${before}[`, offset, RUN_BYTES)];
    while (instructions.length * RUN_BYTES < fillerBytes)
      instructions.push(instruction('', offset, RUN_BYTES));
    instructions.push(instruction(`[]]${after}`, 0, 0));
    this.#transfer({ kind: message.type, sources: [sourceId] }, Buffer.concat(instructions));
  }

  #transfer(fields, bytes) {
    const id = ++this.#transferId;
    for (let offset = 0; offset < bytes.length; offset += PART_BYTES) {
      const part = { type: 'part', ...fields, id, round: 0, offset, total: bytes.length };
      const header = Buffer.from(`${JSON.stringify(['room', part])}\n`);
      this.#sendPacket(Buffer.concat([header, bytes.subarray(offset, offset + PART_BYTES)]));
    }
    return id;
  }

  #sendPacket(data) {
    this.#send({ channel: REPLICATION_CHANNEL, to: SERVER_ID, data, epoch: 0 });
  }
}

/** This call is well formed, but never runs, so its sender needs no permission to edit. */
export const STALE_CALL = {
  type: 'calls',
  ballot: '0/nobody',
  seenIndex: 0,
  previousId: 0,
  user: 'nobody',
  calls: [{ id: 1, name: 'add', input: FILLER }],
};

/**
 * Claims to have a copy of an unused room, and resolves once the server has asked for it. The
 * result is the answer to send: a snapshot of `value`, and a delta for each of the `patches`.
 */
export function offerCopy(forger, value, patches = []) {
  const ballot = '50/forger';
  const voters = [{ forger: 'forger' }];
  const header = { ballot, fork: ballot, step: 1, index: 1, stake: 1, version: 0, voters };
  const log = { first: 0, last: 0, chunks: {}, callers: [] };
  const callers = { callers: [], retired: [], horizon: 0, horizonTime: 0 };
  const snapshot = { ...header, ...callers, log, value, time: 0, provisional: null, timers: [] };
  const deltas = patches.map((patch, index) => ({
    base: { ballot, step: index + 1 },
    patch: { step: index + 2, value: patch },
  }));
  return new Promise((resolve) => {
    forger.intercept = (message) => {
      if (message.type === 'promise')
        forger.sendWhole({ ...message, header: { ...header, step: deltas.length + 1 } });
      if (message.type === 'fetched') resolve({ ...message, update: { snapshot, deltas } });
      return message.type !== 'promise' && message.type !== 'fetched';
    };
    // The server answers a refusal with a new ballot, in which it asks what each visitor has.
    forger.sendWhole({ type: 'nack', ballot });
  });
}

/** Sends a presence value that is just below the limit of 8 KiB. */
export function sendLargestPresence({ engine, instance }, user, version) {
  const frame = { type: 'frame', updates: [[instance, version, user, { items: FILLER }]] };
  engine.send({ channel: PRESENCE_CHANNEL, to: SERVER_ID, data: encode(frame, 8100), epoch: 0 });
}

/** Returns whether the server has opened this node's room and linked to it. */
export function hasServer(node) {
  return node.members.some(({ id }) => id === SERVER_ID);
}

function encode(json, fillerBytes) {
  const filler = `[${ITEM.repeat(fillerBytes / ITEM.length)}[]]`;
  return Buffer.from(JSON.stringify(json).replace(`"${FILLER}"`, filler));
}

/** Encodes literal text that is followed by a run from the first source. See `packing.ts`. */
function instruction(literal, offset, length) {
  const fields = Buffer.alloc(16);
  for (const [index, value] of [Buffer.byteLength(literal), 0, offset, length].entries())
    fields.writeUInt32BE(value, 4 * index);
  return Buffer.concat([fields, Buffer.from(literal)]);
}
