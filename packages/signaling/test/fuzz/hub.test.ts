import { createHash } from 'node:crypto';
import { test } from 'vitest';
import type { Target } from '../../../../test-support/fuzz/attacker.ts';
import type { Dice } from '../../../../test-support/fuzz/dice.ts';
import { fuzz } from '../../../../test-support/fuzz/fuzz.ts';
import type { Effect, Verdict } from '../../src/hub/effect.ts';
import { Hub, resolveLimits } from '../../src/hub/hub.ts';

const SLOTS = 256;
const ROOMS = 32;
/** Above the default, so clients stay in a room long enough to send signals. */
const BAD_MESSAGES = 30;
const ADDRESSES = 5_000;
const USERS = 1_000;
/** At this interval, only the busiest sockets exceed their rate limit. */
const MESSAGE_MS = 0.1;
const SWEEP_MS = 1_000;
/** The hub remembers refused addresses for 15 minutes. */
const FORGOTTEN_MS = 1_000_000;
const TEXTS = ['', 'x', 'ü🙂', '\ud83d', '"\\\u0000', 'a'.repeat(900)];

/** A client slot. */
interface Slot {
  socket?: number | undefined;
  isIn?: boolean;
  peer?: string;
  resume?: string;
}

/** A signaling hub with fake sockets, in virtual time. */
class HubTarget implements Target<object> {
  readonly types = ['hello', 'signal', 'ping', 'pong', 'bye'];
  readonly #dice: Dice;
  readonly #hub: Hub<number>;
  #now = 0;
  #sweptAt = 0;
  #sockets = 0;
  #ids = 0;
  /** The index determines the room. */
  #slots = emptySlots();
  readonly #slotOf = new Map<number, Slot>();
  #speaker: Slot = {};
  /** The speaker's. */
  #room = 0;

  constructor(dice: Dice) {
    this.#dice = dice;
    this.#hub = new Hub({
      limits: resolveLimits({ maxBadMessages: BAD_MESSAGES }),
      randomId: () => `id-${++this.#ids}`,
      digest: (text) => createHash('sha256').update(text).digest('hex'),
    });
  }

  /** Picks the next sender, favoring low indexes, and returns a valid message from it. */
  make() {
    const dice = this.#dice;
    const at = dice.below(1 + dice.below(SLOTS));
    this.#speaker = this.#slots[at] as Slot;
    this.#room = at % ROOMS;
    const text = dice.pick(TEXTS);
    if (this.#speaker.socket === undefined) {
      // `receive()` opens the socket, with this message in its URL.
      if (dice.once(3)) return { type: 'hello', meta: text };
      this.#open();
    }
    if (!this.#speaker.isIn) {
      const { resume } = this.#speaker;
      return { type: 'hello', meta: text, token: text, ...(resume && dice.once(2) && { resume }) };
    }
    if (dice.once(50)) return { type: 'bye' };
    if (dice.once(5)) return { type: dice.pick(['ping', 'pong']) };
    const other = this.#slots[(at + ROOMS * dice.below(SLOTS / ROOMS)) % SLOTS];
    return { type: 'signal', to: other?.peer ?? 'nobody', data: text, ref: `${dice.below(10)}` };
  }

  /** Returns a valid message from another client, which becomes the sender. */
  another() {
    return this.make();
  }

  encode(message: object) {
    return Buffer.from(JSON.stringify(message));
  }

  /** Returns the message type if the hub accepted it, or `null`. */
  receive(bytes: Uint8Array): string | null {
    this.#pass(MESSAGE_MS);
    const { socket } = this.#speaker;
    const text = Buffer.from(bytes).toString();
    if (socket === undefined) {
      this.#open(text);
      return this.#speaker.isIn ? 'hello' : null;
    }
    const effects = this.#hub.message(socket, text, this.#now);
    this.#run(effects);
    const isRefused = effects.some(
      (effect) =>
        effect.socket === socket &&
        (effect.type === 'close'
          ? effect.code !== 1000
          : effect.type === 'send' && effect.text.startsWith(ERROR)),
    );
    if (isRefused) return null;
    if (this.#dice.once(500)) this.#drop(socket);
    return JSON.parse(text).type;
  }

  /** Disconnects every client and waits for the hub's records to expire. */
  rest() {
    for (const socket of [...this.#slotOf.keys()]) this.#drop(socket);
    this.#slots = emptySlots();
    this.#pass(FORGOTTEN_MS);
    this.#pass(SWEEP_MS);
    if (!this.#hub.isEmpty) throw new Error(`left: ${JSON.stringify(this.#hub.metrics())}`);
  }

  #open(earlyHello?: string): void {
    const slot = this.#speaker;
    const socket = ++this.#sockets;
    slot.socket = socket;
    slot.isIn = false;
    this.#slotOf.set(socket, slot);
    // Keep introducing new rooms and addresses, so any leak accumulates.
    const address = `address-${this.#dice.below(ADDRESSES) + Math.floor(this.#now / 1_000)}`;
    const name = `room-${this.#room}-${Math.floor(this.#now / 60_000)}`;
    this.#run(this.#hub.open(socket, { room: name, address, earlyHello, now: this.#now }));
  }

  #drop(socket: number): void {
    const code = this.#dice.pick([1000, 1001, 1006]);
    this.#run(this.#hub.close(socket, code, this.#now));
    this.#closed(socket);
  }

  #pass(ms: number): void {
    this.#now += ms;
    if (this.#now < this.#sweptAt + SWEEP_MS) return;
    this.#sweptAt = this.#now;
    this.#run(this.#hub.sweep(this.#now));
  }

  #run(effects: readonly Effect<number>[]): void {
    for (const effect of effects) {
      const { type, socket } = effect;
      if (type === 'close') this.#closed(socket);
      else if (type === 'authorize') {
        this.#run(this.#hub.authorized(socket, this.#verdict(), this.#now));
      } else if (effect.text.startsWith(READY)) {
        const { peer, resume } = JSON.parse(effect.text);
        Object.assign(this.#slotOf.get(socket) as Slot, { peer, resume, isIn: true });
      }
    }
  }

  /** Simulates `authorize`: rejects some clients and assigns users to others. */
  #verdict(): Verdict {
    const dice = this.#dice;
    if (dice.once(20)) return { isAllowed: false };
    const user = `user-${dice.below(USERS) + Math.floor(this.#now / 1_000)}`;
    return { isAllowed: true, ...(dice.once(2) && { user, validMs: 1 + dice.below(60_000) }) };
  }

  #closed(socket: number): void {
    const slot = this.#slotOf.get(socket);
    if (slot?.socket === socket) slot.socket = undefined;
    this.#slotOf.delete(socket);
  }
}

const ERROR = '{"type":"error"';
const READY = '{"type":"ready"';

function emptySlots(): Slot[] {
  return Array.from({ length: SLOTS }, () => ({}));
}

test('the hub neither throws nor leaks under hostile messages', () =>
  fuzz((dice) => new HubTarget(dice), 20_000));
