import { DoyenError, fencedEpochOf } from '../../../base/error.ts';
import { abortable } from '../../../base/promise.ts';
import { formatDuration, formatValue } from '../../../base/validation.ts';
import type { LeadTerm } from '../../../node/term.ts';
import type { Context } from '../context.ts';
import type { StatusBody, StatusMessage } from '../protocol/messages.ts';
import type { Payload } from '../protocol/payload.ts';
import { packError } from '../protocol/remote-error.ts';
import type { Methods, ServiceFactory } from '../types.ts';
import { Activation } from './activation.ts';

export interface ServiceDefinition {
  readonly name: string;
  readonly factory: ServiceFactory<Methods>;
  openTimeoutMs(): number;
}

export interface ServiceOwner {
  /** While this returns a promise, the factory does not start. */
  readiness(): Promise<void> | undefined;
  nextActivationId(): number;
  broadcast(status: StatusMessage): void;
  /** Aborts an activation's calls, and sends every reply that must precede its `closed` status. */
  interrupt(activation: Activation, reason: DoyenError): void;
  /** The number of consecutive failures has changed. */
  onCatalogChange(): void;
}

/** Opens one service while this node leads, and retries a failing factory with exponential backoff (L6). */
export class HostedService {
  readonly name: string;
  activation: Activation | null = null;
  /** What members are told. `null` while this node is not serving. */
  status: StatusMessage | null = null;
  #failures = 0;
  /** When the factory first failed in this term, unless it has succeeded since. */
  #failingSince: number | null = null;
  #hasTimedOut = false;
  /** How often the factory has timed out, here or on another leader. */
  #timeouts = 0;
  readonly #context: Context;
  readonly #owner: ServiceOwner;
  readonly #definition: ServiceDefinition;
  /** The term handle of the latest factory run. */
  #term: LeadTerm | null = null;
  /** What the factory threw, until the next attempt. */
  #error: Payload = null;
  #lastOpened = { at: 0, failures: 0 };
  /** How often the open service has broken since it last stayed open for `STABLE_MS`. */
  #breaks = 0;
  #cancelRetry: (() => void) | undefined;

  constructor(context: Context, owner: ServiceOwner, definition: ServiceDefinition) {
    this.#context = context;
    this.#owner = owner;
    this.name = definition.name;
    this.#definition = definition;
  }

  /** Consecutive factory failures, across terms. */
  get failures(): number {
    return this.#failures;
  }

  /** Whether the latest failure was a timeout. */
  get hasTimedOut(): boolean {
    return this.#hasTimedOut;
  }

  /** Whether the factory has failed and is waiting for its next attempt. */
  get isBackingOff(): boolean {
    return this.#failingSince !== null && this.#term?.signal.aborted === true;
  }

  /** How long the factory has been failing in this term. */
  get failingMs(): number {
    return this.#failingSince === null ? 0 : this.#context.engine.host.now() - this.#failingSince;
  }

  start(): void {
    if (!this.#term) void this.#open();
  }

  stop(reason: DoyenError): void {
    const term = this.#term;
    if (!term) return;
    this.#cancelRetry?.();
    this.#term = null;
    this.status = null;
    this.#failingSince = null;
    this.#deactivate(term, reason);
    term.end(reason);
  }

  /**
   * Closes a service whose resource has broken, and reopens it on this node (H6). If it was still
   * opening or keeps breaking, proceeds as if its factory had thrown.
   */
  fail(error: DoyenError): void {
    const term = this.#term;
    if (!term || term.signal.aborted) return;
    const wasOpen = this.activation !== null;
    this.#deactivate(term, error);
    this.#setStatus(term.epoch, { type: 'opening' });
    if (!wasOpen) return this.#onFailed(term, error);
    this.#breaks += 1;
    if (this.#breaks <= MAX_BREAKS) return this.#retry(term, error, 'stopped', RETRY_MS);
    // Opening reset the count, but the backoff has to keep growing.
    this.#failures = this.#lastOpened.failures;
    this.#onFailed(term, error, 'keeps stopping');
  }

  forgetFailures(): void {
    this.#failures = 0;
    this.#owner.onCatalogChange();
  }

  /**
   * Adopts a leader's count of timeouts. If each member started from `openTimeoutMs`, a slow migration
   * would have to time out once on every one of them before any got more time.
   */
  noteTimeouts(timeouts: number): void {
    this.#timeouts = Math.min(Math.max(this.#timeouts, timeouts), MAX_DOUBLINGS);
  }

  /** No other member can help, so callers get the factory's error instead of waiting. */
  rejectCalls(): void {
    if (this.status?.type !== 'opening' || !this.#error) return;
    this.#setStatus(this.status.epoch, {
      type: 'failed',
      payload: this.#error,
      isTimeout: this.#hasTimedOut,
    });
  }

  #deactivate({ epoch }: LeadTerm, reason: DoyenError): void {
    const { activation } = this;
    this.activation = null;
    const openMs = this.#context.engine.host.now() - this.#lastOpened.at;
    if (activation && openMs >= STABLE_MS) this.#breaks = 0;
    if (activation) this.#owner.interrupt(activation, reason);
    this.#owner.broadcast(
      this.#describe(epoch, {
        type: 'closed',
        activation: activation?.id ?? 0,
        reason: reason.code,
      }),
    );
  }

  async #open(): Promise<void> {
    const { epoch } = this.#context.tenure;
    const term = this.#context.createTerm(epoch);
    this.#term = term;
    this.#error = null;
    this.#setStatus(epoch, { type: 'opening' });
    try {
      // Always asynchronous, so that the factory can refer to the result of `service()`.
      do await abortable(Promise.resolve(this.#owner.readiness()), term.signal);
      while (this.#owner.readiness());
      term.signal.throwIfAborted();
      const methods = await this.#runFactory(term);
      term.signal.throwIfAborted();
      this.#onOpened(new Activation(this.#owner.nextActivationId(), epoch, methods));
    } catch (error) {
      const fencedEpoch = fencedEpochOf(error);
      if (fencedEpoch && this.#term === term) this.#context.engine.fenced(fencedEpoch);
      // `fail()` may have reported this attempt already.
      if (this.#term === term && !this.#error) this.#onFailed(term, error);
    }
  }

  async #runFactory(term: LeadTerm): Promise<Methods> {
    const { engine, fault } = this.#context;
    const subject = `The factory of service ${formatValue(this.name)}`;
    const cancelWarning = engine.host.timer(() => {
      fault(
        'service-slow',
        `${subject} has not resolved after ${formatDuration(SLOW_MS)}. Calls are waiting for it.`,
      );
    }, SLOW_MS);
    const timeoutMs = this.#definition.openTimeoutMs() * 2 ** this.#timeouts;
    const cancelTimeout = engine.host.timer(() => {
      const message = `${subject} did not resolve within ${formatDuration(timeoutMs)}. The next attempt gets twice as long. Raise openTimeoutMs if it is always this slow.`;
      this.noteTimeouts(this.#timeouts + 1);
      term.end(new DoyenError('timeout', message));
    }, timeoutMs);
    try {
      const methods = await abortable(Promise.resolve(this.#definition.factory(term)), term.signal);
      // A factory that only holds a resource need not return anything.
      return Object(methods);
    } finally {
      cancelWarning();
      cancelTimeout();
    }
  }

  #onOpened(activation: Activation): void {
    this.activation = activation;
    this.#lastOpened = { at: this.#context.engine.host.now(), failures: this.#failures };
    this.#setStatus(activation.epoch, { type: 'opened', activation: activation.id });
    if (this.#failures === 0) return;
    this.#failures = 0;
    this.#failingSince = null;
    this.#owner.onCatalogChange();
  }

  #onFailed(term: LeadTerm, error: unknown, summary = 'failed to open'): void {
    const { engine, payloads } = this.#context;
    const backoffMs = Math.min(RETRY_MS * 2 ** this.#failures, MAX_RETRY_MS);
    this.#hasTimedOut = term.signal.aborted;
    this.#error = packError(payloads, error, `the factory of ${formatValue(this.name)}`);
    this.#failures += 1;
    this.#failingSince ??= engine.host.now();
    this.#retry(term, error, summary, backoffMs);
    this.#owner.onCatalogChange();
  }

  #retry(term: LeadTerm, error: unknown, summary: string, delayMs: number): void {
    const { engine, fault } = this.#context;
    this.#cancelRetry = engine.host.timer(() => void this.#open(), delayMs);
    term.end(error);
    const detail = error instanceof Error ? error.message : formatValue(error);
    fault(
      'service-failed',
      `Service ${formatValue(this.name)} ${summary} and will be retried: ${detail}`,
      error,
    );
  }

  #setStatus(epoch: number, body: StatusBody): void {
    this.status = this.#describe(epoch, body);
    this.#owner.broadcast(this.status);
  }

  #describe(epoch: number, body: StatusBody): StatusMessage {
    return { ...body, service: this.name, epoch, timeouts: this.#timeouts };
  }
}

/** Keeps the deadline finite: about seven hours by default. */
const MAX_DOUBLINGS = 10;
const SLOW_MS = 10_000;
const STABLE_MS = 30_000;
const MAX_BREAKS = 2;
const RETRY_MS = 1000;
const MAX_RETRY_MS = 30_000;
