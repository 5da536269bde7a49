import { equalFlat } from 'lib0/array';
import { equalityDeep } from 'lib0/function';
import type { Member } from '../../base/member.ts';
import { RateLimiter } from '../../base/rate-limiter.ts';
import { checkValue, FUNCTION, formatValue } from '../../base/validation.ts';
import { PRESENCE_CHANNEL } from '../../node/channel.ts';
import { type EngineEvent, hasEnded } from '../../node/engine.ts';
import { type Feature, type FeatureHost, isBounce } from '../../node/feature.ts';
import type { DoyenNode } from '../../node/node.ts';
import type { Immutable } from '../replicated/types.ts';
import type { JsonObject } from '../replicated/value/json.ts';
import { decode, toValue } from './protocol.ts';
import { isOtherPage, Publisher, send } from './publisher.ts';

/**
 * What each page of a room is doing now, such as its name, cursor or selection. It needs no host, and is
 * never saved, logged or replayed. Intermediate values can be skipped, but the latest always arrives.
 *
 * @example
 * onpointermove = ({ x, y }) => room.presence.update({ cursor: { x, y } });
 * room.presence.subscribe((others) => drawCursors(others));
 */
export interface Presence<Value> {
  /** This page's value. Deeply frozen. */
  readonly value: Immutable<Value>;
  /** Every other responsive page that has a presence, sorted by `id`. The same array until it changes. */
  readonly others: readonly PresenceEntry<Value>[];
  /**
   * Merges top-level fields into this page's value. Call it at any rate: it is sent up to 20 times a second,
   * and less often to more than seven others, through a relay, or above 1 KiB. Needs no `this`.
   *
   * An update that would make the value larger than 8 KiB of JSON is skipped. The node then emits one
   * `invalid-value` fault, and no other until an update has fit.
   *
   * @throws TypeError if `changes` is not an object, or `DoyenError` `invalid-value` if it is not JSON. The
   * value then stays as it was.
   */
  update(changes: Partial<Immutable<Value>>): void;
  /**
   * Calls `listener` with `others` now and whenever that changes, like a Svelte store. Needs no `this`.
   *
   * @returns A function that unsubscribes.
   * @throws TypeError if `listener` is not a function.
   */
  readonly subscribe: (listener: (others: readonly PresenceEntry<Value>[]) => void) => () => void;
}

/** Another page's presence. The same object until its value changes. */
export interface PresenceEntry<Value> {
  /** The page's member id. */
  readonly id: string;
  /** As in `room.online`, so the tabs of one person share it. It is not authenticated. */
  readonly user: string;
  readonly value: Immutable<Value>;
}

/**
 * Opens a node's presence, which sends nothing until it has a value and `user` has resolved. In a hot
 * reload, it keeps its value and gains the new fields of `initial`.
 */
export function openPresence<Value>(
  node: DoyenNode,
  initial: Value | undefined,
  user: Promise<string>,
): Presence<Value> {
  const known = node.features.find(PRESENCE_CHANNEL) as NodePresence | undefined;
  const presence = known ?? node.features.add(new NodePresence(node.featureHost, user));
  if (initial !== undefined)
    presence.update({ ...toValue(initial, 'joinRoom()'), ...presence.value });
  return presence as unknown as Presence<Value>;
}

interface Sender {
  readonly rate: RateLimiter;
  version: number;
  entry?: PresenceEntry<unknown>;
}

class NodePresence extends EventTarget implements Feature {
  readonly channel = PRESENCE_CHANNEL;
  value = NO_VALUE;
  others: readonly PresenceEntry<unknown>[] = Object.freeze([]);
  readonly #node: FeatureHost;
  readonly #publisher: Publisher;
  /** By instance. An evicted page stays, because it may return without knowing that it has to send again. */
  readonly #senders = new Map<string, Sender>();
  #user: string | undefined;
  #members: readonly Member[] = [];
  #refreshedAt = -Infinity;
  #isRefreshScheduled = false;
  /** Whether the last update was too large. */
  #isSkipping = false;

  constructor(node: FeatureHost, user: Promise<string>) {
    super();
    this.#node = node;
    this.#publisher = new Publisher(node.engine);
    void user.then((known) => {
      this.#user = known;
      if (this.value !== NO_VALUE) this.#publisher.publish(known, this.value);
    });
  }

  readonly update = (changes: object): void => {
    const value = this.#merge(changes);
    if (!value || (this.value !== NO_VALUE && equalityDeep(value, this.value))) return;
    this.value = value;
    if (this.#user !== undefined) this.#publisher.publish(this.#user, value);
  };

  readonly subscribe = (listener: (others: readonly PresenceEntry<unknown>[]) => void) => {
    checkValue('listener', listener, FUNCTION, 'presence.subscribe()');
    const onChange = (): void => listener(this.others);
    onChange();
    this.addEventListener('change', onChange);
    return () => this.removeEventListener('change', onChange);
  };

  onEvent(event: EngineEvent): void {
    const { members, state } = this.#node.engine;
    if (event.type === 'message') this.#onMessage(event.from, event.data);
    if (event.type === 'membersuspect' || event.type === 'memberleave')
      this.#publisher.forget(event.member);
    if (event.type === 'memberleave' && event.reason !== 'evicted')
      this.#senders.delete(event.member.instance);
    if (members === this.#members && !hasEnded(state)) return;
    this.#members = members;
    this.#publisher.schedule();
    this.#refresh();
  }

  /** Returns `null` if the result is too large. That depends on what a user selects, so it must not throw. */
  #merge(changes: object): JsonObject | null {
    try {
      // Checked by itself too, because spreading would accept a string or a Map.
      toValue(changes, 'presence.update()');
      const value = toValue({ ...this.value, ...changes }, 'presence.update()');
      this.#isSkipping = false;
      return value;
    } catch (error) {
      if (Object(error).code !== 'too-large') throw error;
      if (this.#isSkipping) return null;
      // Set first, because a listener may call update() again.
      this.#isSkipping = true;
      const message = `presence.update() skipped a change to ${formatValue(Object.keys(changes).join(', '))}, which would make the presence larger than 8 KiB. Send less, such as a selection's bounds instead of its items.`;
      this.#node.fault('invalid-value', message, error);
      return null;
    }
  }

  #onMessage(from: Member, data: Uint8Array): void {
    const { engine } = this.#node;
    const sender = this.#senderOf(from);
    // An honest burst, as after a pause of this page, loses nothing: what is not acknowledged is sent again.
    if (isBounce(data) || !sender.rate.take(engine.host.now(), 1000)) return;
    const message = this.#decode(from, data);
    if (!message) return;
    if (message.type === 'ack') return this.#publisher.onAcknowledged(from, message.version);
    const { version, user, value, wantsAck } = message;
    if (wantsAck) send(engine, from, { type: 'ack', version });
    if (version <= sender.version) return;
    sender.version = version;
    sender.entry = Object.freeze({ id: from.id, user, value });
    this.#refreshSoon();
  }

  #decode(from: Member, data: Uint8Array) {
    try {
      return decode(data);
    } catch (error) {
      this.#node.violation(from.id, 'P4', `invalid presence: ${String(error).slice(0, 200)}`);
      return null;
    }
  }

  #senderOf({ instance }: Member): Sender {
    const senders = this.#senders;
    const sender = senders.get(instance) ?? {
      rate: new RateLimiter(MAX_PRESENCE_RATE),
      version: 0,
    };
    senders.set(instance, sender);
    for (const known of senders.keys()) {
      if (senders.size <= this.#members.length + MAX_EVICTED_PRESENCES) break;
      if (!this.#members.some((member) => member.instance === known)) senders.delete(known);
    }
    return sender;
  }

  /** Subscribers usually render, and a busy room delivers several messages per frame. */
  #refreshSoon(): void {
    if (this.#isRefreshScheduled) return;
    const { host } = this.#node.engine;
    const delayMs = this.#refreshedAt + FRAME_MS - host.now();
    if (delayMs <= 0) return this.#refresh();
    this.#isRefreshScheduled = true;
    host.timer(() => {
      this.#isRefreshScheduled = false;
      this.#refresh();
    }, Math.ceil(delayMs));
  }

  #refresh(): void {
    const { host, members, state } = this.#node.engine;
    const pages = hasEnded(state) ? [] : members.filter(isOtherPage);
    const others = pages.flatMap(({ instance }) => this.#senders.get(instance)?.entry ?? []);
    if (equalFlat(others, this.others)) return;
    this.others = Object.freeze(others);
    this.#refreshedAt = host.now();
    this.dispatchEvent(new Event('change'));
  }
}

const NO_VALUE: JsonObject = /* @__PURE__ */ Object.freeze({});
const FRAME_MS = 16;
/** Messages a second from one page: three times what an honest one sends. */
const MAX_PRESENCE_RATE = 60;
const MAX_EVICTED_PRESENCES = 256;
