import { encode } from './wire.mjs';

export const HEARTBEAT = { intervalMs: 1000, misses: 3 };

/**
 * The simplest detector: all-to-all heartbeats. A member that misses `misses` heartbeats is evicted
 * until its next one arrives.
 */
export class Heartbeat {
  #context;
  #intervalMs;
  #silenceMs;
  #living;
  #alarms = new Map();

  constructor(context, { intervalMs, misses } = HEARTBEAT) {
    this.#context = context;
    this.#intervalMs = intervalMs;
    // Add half an interval so that jitter does not count as the final miss.
    this.#silenceMs = (misses + 0.5) * intervalMs;
    this.#living = new Set(context.peers);
  }

  start() {
    for (const peer of this.#context.peers) this.#onHeartbeat(peer);
    this.#context.timer(() => this.#heartbeat(), this.#context.random() * this.#intervalMs);
  }

  receive(from) {
    this.#onHeartbeat(from);
  }

  get roster() {
    return [this.#context.id, ...this.#living];
  }

  get leader() {
    return this.#context.first(this.roster);
  }

  #heartbeat() {
    this.#context.timer(() => this.#heartbeat(), this.#intervalMs);
    for (const peer of this.#context.peers) this.#context.send(peer, encode([0]));
  }

  #onHeartbeat(peer) {
    this.#alarms.get(peer)?.();
    this.#alarms.set(
      peer,
      this.#context.timer(() => this.#evict(peer), this.#silenceMs),
    );
    if (this.#living.has(peer)) return;
    this.#living.add(peer);
    this.#context.changed();
  }

  #evict(peer) {
    this.#living.delete(peer);
    this.#context.evicted(peer);
    this.#context.changed();
  }
}

/** The probability of losing `misses` consecutive heartbeats. */
export function falseEvictionsPerBeat(loss, { misses } = HEARTBEAT) {
  return loss ** misses;
}
