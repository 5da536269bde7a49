import type { DoyenNode, Member } from '@doyen/core';
import {
  checkValue,
  type EngineEvent,
  type Feature,
  type FeatureHost,
  FUNCTION,
  formatValue,
  hasEnded,
  isBounce,
  PRESENCE_CHANNEL,
  RateLimiter,
} from '@doyen/core/internal';
import { equalFlat } from 'lib0/array';
import { equalityDeep } from 'lib0/function';
import type { Immutable } from '../replicated/types.ts';
import type { JsonObject } from '../replicated/value/json.ts';
import { decode, type Frame, toValue, type Update } from './protocol.ts';
import { isLinked, isOtherPage, isServer, Publisher, send } from './publisher.ts';

/**
 * What each page of a room is doing now, such as its name, cursor or selection. It needs no host,
 * and is never saved, logged or replayed. Intermediate values can be skipped, but the latest always
 * arrives.
 *
 * @example
 * onpointermove = ({ x, y }) => room.presence.update({ cursor: { x, y } });
 * room.presence.subscribe((others) => drawCursors(others));
 */
export interface Presence<Value> {
  /** This page's value. Deeply frozen. */
  readonly value: Immutable<Value>;
  /**
   * Every other responsive page that has a presence, sorted by `id`. The same array until it
   * changes.
   */
  readonly others: readonly PresenceEntry<Value>[];
  /**
   * Merges top-level fields into this page's value. Call it at any rate: it is sent up to 20 times
   * a second, and less often to more than seven others (about thirty through a server), or above
   * 1 KiB. Needs no `this`.
   *
   * An update that would make the value larger than 8 KiB of JSON is skipped. The node then emits
   * one `invalid-value` fault, and no other until each of its fields has had an update that fits.
   *
   * @throws TypeError if `changes` is not an object, or `DoyenError` `invalid-value` if it is not
   * JSON. The value then stays as it was.
   */
  update(changes: Partial<Immutable<Value>>): void;
  /**
   * Calls `listener` with `others` now and whenever that changes, like a Svelte store. Needs no
   * `this`.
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
 * Opens a node's presence, which sends nothing until it has a value and `user` has resolved. In a
 * hot reload, it keeps its value and gains the new fields of `initial`.
 */
export function openPresence<Value>(
  node: DoyenNode,
  initial: Value | undefined,
  user: Promise<string>,
): Presence<Value> {
  const known = node.features.find(PRESENCE_CHANNEL) as NodePresence | undefined;
  const presence = known ?? node.features.add(new NodePresence(node.featureHost, user));
  if (initial !== undefined) {
    presence.update({ ...toValue(initial, 'joinRoom()'), ...presence.value });
  }
  return presence as unknown as Presence<Value>;
}

interface Sender {
  readonly rate: RateLimiter;
  update?: Update;
  entry?: PresenceEntry<unknown> | undefined;
}

class NodePresence extends EventTarget implements Feature {
  readonly channel = PRESENCE_CHANNEL;
  value = NO_VALUE;
  others: readonly PresenceEntry<unknown>[] = Object.freeze([]);
  readonly #node: FeatureHost;
  readonly #publisher: Publisher;
  /**
   * By instance, whether or not it is a member. A hub's frame can overtake a page's record, and an
   * evicted page may return without knowing that it has to send again.
   */
  readonly #senders = new Map<string, Sender>();
  #user: string | undefined;
  #version = 0;
  #members: readonly Member[] = [];
  #refreshedAt = -Infinity;
  #isRefreshScheduled = false;
  /**
   * The fields of the oversized update that was last reported. No further fault is emitted until
   * each has been updated successfully. With a single flag, every cursor move during an oversized
   * drag would reset it, and the fault would repeat.
   */
  readonly #skippedFields = new Set<string>();

  constructor(node: FeatureHost, user: Promise<string>) {
    super();
    this.#node = node;
    this.#publisher = new Publisher(node.engine);
    void user.then((known) => {
      this.#user = known;
      this.#publish();
    });
  }

  readonly update = (changes: object): void => {
    const value = this.#merge(changes);
    if (!value || (this.value !== NO_VALUE && equalityDeep(value, this.value))) return;
    this.value = value;
    this.#publish();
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
    if (event.type === 'message') this.#onMessage(event);
    if (event.type === 'change') this.#publisher.schedule();

    // After a change of route, the backoff of the one that failed would hold up values for seconds.
    if (
      event.type === 'membersuspect' ||
      event.type === 'memberleave' ||
      event.type === 'linkchange'
    ) {
      this.#publisher.forget(event.member);
    }
    if (event.type === 'memberleave' && event.reason !== 'evicted') {
      this.#dropSender(event.member.instance);
    }

    if (members === this.#members && !hasEnded(state)) return;
    this.#members = members;
    this.#trimSenders();
    this.#publisher.schedule();
    this.#refresh();
  }

  /**
   * Returns `null` if the result is too large. That depends on what a user selects, so it must not
   * throw.
   */
  #merge(changes: object): JsonObject | null {
    try {
      // Checked by itself too, because spreading would accept a string or a Map.
      toValue(changes, 'presence.update()');
      const value = toValue({ ...this.value, ...changes }, 'presence.update()');
      for (const field of Object.keys(changes)) this.#skippedFields.delete(field);
      return value;
    } catch (error) {
      if (Object(error).code !== 'too-large') throw error;
      if (this.#skippedFields.size > 0) return null;

      // Added first, because a listener may call update() again.
      for (const field of Object.keys(changes)) this.#skippedFields.add(field);
      const message = `presence.update() skipped a change to ${formatValue(Object.keys(changes).join(', '))}, which would make the presence larger than 8 KiB. Send less, such as a selection's bounds instead of its items.`;
      this.#node.fault('invalid-value', message, error);
      return null;
    }
  }

  #publish(): void {
    if (this.#user === undefined || this.value === NO_VALUE) return;
    this.#publisher.publish([this.#node.instance, ++this.#version, this.#user, this.value]);
  }

  #onMessage({ from, data, isRelayed }: EngineEvent & { readonly type: 'message' }): void {
    const publisher = this.#publisher;
    const { hub } = publisher;

    // Anyone can name any sender in a relay's envelope. With a server, only a page without a link
    // to it needs one (P6).
    const needsRelay = !isLinked(from) && (isServer(from) || hub?.link === 'self');
    if (isServer(hub) && isRelayed && !needsRelay) return;

    publisher.setAbsent(from, isBounce(data));
    const { rate } = this.#senderOf(from.instance);
    // An honest burst, as after a pause of this page, loses nothing: what is not acknowledged is
    // sent again.
    if (isBounce(data) || !rate.take(this.#node.engine.platform.now(), 1000)) return;

    const message = this.#decode(from, data);
    if (message?.type === 'ack') publisher.onAcknowledged(from, message.request);
    if (message?.type === 'withdraw') publisher.withdraw(from.instance);
    if (message?.type !== 'frame') return;

    const isOwn = message.updates.every(([instance]) => instance === from.instance);
    // This is not a violation, because a host that has lost the server honestly takes its place.
    if (isOwn || isServer(from) || !isServer(hub)) this.#onFrame(from, message);
  }

  #onFrame(from: Member, { updates, request, except }: Frame): void {
    if (request) send(this.#node.engine, from, { type: 'ack', request });

    for (const update of updates) {
      const [instance, version] = update;
      const sender = this.#senderOf(instance);
      if (except && instance === from.instance) this.#publisher.passOn(update, except);
      if (version <= (sender.update?.[1] ?? 0)) continue;
      sender.update = update;
      sender.entry = undefined;
    }

    this.#trimSenders();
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

  #senderOf(instance: string): Sender {
    const sender = this.#senders.get(instance) ?? { rate: new RateLimiter(MAX_PRESENCE_RATE) };
    this.#senders.set(instance, sender);
    return sender;
  }

  #trimSenders(): void {
    const { members } = this.#node.engine;
    const limit = members.length + MAX_EVICTED_PRESENCES;
    if (this.#senders.size <= limit) return;
    const instances = new Set(members.map(({ instance }) => instance));
    for (const instance of this.#senders.keys()) {
      if (this.#senders.size > limit && !instances.has(instance)) this.#dropSender(instance);
    }
  }

  #dropSender(instance: string): void {
    this.#senders.delete(instance);
    this.#publisher.withdraw(instance);
  }

  #entryOf({ id, instance }: Member): PresenceEntry<unknown> | undefined {
    const sender = this.#senders.get(instance);
    if (!sender?.update) return undefined;
    const [, , user, value] = sender.update;
    sender.entry ??= Object.freeze({ id, user, value });
    return sender.entry;
  }

  /** Subscribers usually render, and a busy room delivers several messages per frame. */
  #refreshSoon(): void {
    if (this.#isRefreshScheduled) return;

    const { platform } = this.#node.engine;
    const delayMs = this.#refreshedAt + FRAME_MS - platform.now();
    if (delayMs <= 0) {
      this.#refresh();
      return;
    }

    this.#isRefreshScheduled = true;
    platform.timer(() => {
      this.#isRefreshScheduled = false;
      this.#refresh();
    }, Math.ceil(delayMs));
  }

  #refresh(): void {
    const { platform, members, state } = this.#node.engine;
    const pages = hasEnded(state) ? [] : members.filter(isOtherPage);
    const others = pages.flatMap((page) => this.#entryOf(page) ?? []);
    if (equalFlat(others, this.others)) return;
    this.others = Object.freeze(others);
    this.#refreshedAt = platform.now();
    this.dispatchEvent(new Event('change'));
  }
}

const NO_VALUE: JsonObject = /* @__PURE__ */ Object.freeze({});
const FRAME_MS = 16;
/**
 * Messages a second from one page: an honest one sends up to 20 frames, and as many
 * acknowledgments.
 */
const MAX_PRESENCE_RATE = 60;
const MAX_EVICTED_PRESENCES = 256;
