import { DoyenError, fencedEpochOf } from '../../../base/error.ts';
import { abortable } from '../../../base/promise.ts';
import { describeThrown } from '../../../base/thrown.ts';
import { formatDuration, formatValue } from '../../../base/validation.ts';
import { RestartBackoff } from '../../../node/restart-backoff.ts';
import type { LeadTerm } from '../../../node/term.ts';
import type { Context } from '../context.ts';
import type { FailureKind, StatusBody, StatusMessage } from '../protocol/messages.ts';
import type { Payload } from '../protocol/payload.ts';
import { packError } from '../protocol/remote-error.ts';
import type { Methods, ServiceFactory } from '../types.ts';
import { Activation } from './activation.ts';
import { runFactory } from './factory-run.ts';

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

/** What a factory is waiting for. Members are notified once the wait has lasted `afterMs`. */
export interface Delay {
  readonly reason: DoyenError;
  readonly afterMs: number;
}

/** Why the service is not open. */
interface Failure {
  readonly kind: FailureKind;
  readonly payload: Payload;
}

/**
 * Opens one service while this node leads, and reopens it with exponential backoff.
 *
 * It tells two kinds of trouble apart. A factory that throws or hangs is a *failure* of this node, which
 * another member may not have (L6). What `fail()` reports is an *outage* of something that all members
 * depend on, so trying them in turn would only multiply the load on it (H6).
 */
export class HostedService {
  readonly name: string;
  activation: Activation | null = null;
  /** What members are told. `null` while this node is not serving. */
  status: StatusMessage | null = null;
  readonly #context: Context;
  readonly #owner: ServiceOwner;
  readonly #definition: ServiceDefinition;
  /** The term handle of the latest attempt, which ends with it. `null` while this node is not serving. */
  #term: LeadTerm | null = null;
  /** Why the latest attempt ended, until the next one begins. A stop also outlives the term. */
  #failure: Failure | null = null;
  #failures = 0;
  /** When the factory first failed in this term, unless it has succeeded since. */
  #failingSince: number | null = null;
  /** How often the factory has timed out, here or on another leader. */
  #timeouts = 0;
  /** When the current outage began, here or on another leader. */
  #outageSince: number | null = null;
  readonly #backoff = new RestartBackoff();
  #openedAt = 0;
  /** `reopen()` was called after the current attempt had begun. */
  #isReopenPending = false;
  /** Unsubscribing a stream can close the socket synchronously, which calls `fail()` again. */
  #isFailing = false;
  #cancelRetry: (() => void) | undefined;
  /** The deadline of the running factory. */
  #deadline: { readonly startedAt: number; cancel(): void } | undefined;

  constructor(context: Context, owner: ServiceOwner, definition: ServiceDefinition) {
    this.#context = context;
    this.#owner = owner;
    this.name = definition.name;
    this.#definition = definition;
  }

  /** Consecutive factory failures, across terms. Outages do not count. */
  get failures(): number {
    return this.#failures;
  }

  /** Whether the factory has failed and is waiting for its next attempt. */
  get isBackingOff(): boolean {
    return this.#failingSince !== null && this.#failure !== null;
  }

  get hasTimedOut(): boolean {
    return this.#failure?.kind === 'timeout';
  }

  get isStopped(): boolean {
    return this.#failure?.kind === 'stopped';
  }

  /** How long the factory has been failing in this term. */
  get failingMs(): number {
    return this.#failingSince === null ? 0 : this.#now - this.#failingSince;
  }

  /** How long the service has been open, or 0 if it is not. */
  get openMs(): number {
    return this.activation ? this.#now - this.#openedAt : 0;
  }

  start(): void {
    if (this.#term) return;
    if (!this.isStopped) return void this.#open();
    // Otherwise every failover would present the rejected credentials once more (H10).
    this.#term = this.#context.createTerm(this.#context.tenure.epoch);
    this.#term.end(undefined);
    this.#announceFailure();
  }

  stop(reason: DoyenError): void {
    const term = this.#term;
    if (!term) return;
    this.#cancelRetry?.();
    this.#term = null;
    this.status = null;
    this.#failingSince = null;
    this.#deactivate(term, reason, null);
    term.end(reason);
  }

  /** Closes a service that has lost its server, and reopens it on this node unless `retry` is false. */
  fail(error: DoyenError, { retry }: { readonly retry: boolean }): void {
    const term = this.#term;
    if (!term || term.signal.aborted || this.#isFailing) return;
    if (this.activation && this.#backoff.onRunEnded(this.#now - this.#openedAt))
      this.#isReopenPending = false;
    this.#outageSince = this.#now;
    this.#forgetFailures();
    this.#isFailing = true;
    this.#deactivate(term, error, this.#pack(error));
    this.#isFailing = false;
    // Interrupting the calls runs application code, which may have closed the service.
    if (term.signal.aborted) return;
    this.#endAttempt(term, error, retry ? 'outage' : 'stopped');
  }

  /**
   * Lets the running factory wait for something that neither another attempt nor another member would
   * speed up. Its deadline is suspended meanwhile, and starts over afterward (H8a).
   */
  async waitFor(event: Promise<void>, { reason, afterMs }: Delay): Promise<void> {
    const term = this.#term;
    const isOpening = () => !this.activation && !term?.signal.aborted;
    if (!term || !isOpening()) return event;
    this.#deadline?.cancel();
    const cancelReport = this.#context.engine.host.timer(() => {
      if (isOpening())
        this.#setStatus(term, { type: 'failed', kind: 'delayed', payload: this.#pack(reason) });
    }, afterMs);
    try {
      await abortable(event, term.signal);
    } finally {
      cancelReport();
      if (isOpening()) this.#startDeadline(term);
      if (isOpening() && this.status?.type !== 'opening')
        this.#setStatus(term, { type: 'opening' });
    }
  }

  /** Skips the backoff, or ends a stop. Does nothing while the service is open. */
  reopen(): void {
    if (this.activation) return;
    this.#backoff.reset();
    if (!this.#term) this.#failure = null;
    else if (this.#failure) void this.#open();
    // The running attempt may have read the old credentials, so its failure is not the answer.
    else this.#isReopenPending = true;
  }

  /** The factory has been replaced, so nothing that happened to the old one counts any more. */
  reload(): void {
    this.#forgetFailures();
    this.#outageSince = null;
    if (this.#failure) this.reopen();
  }

  /** Follows another leader's status, so that this node continues where it left off if it takes over. */
  onStatus(status: StatusMessage): void {
    // If each member started from `openTimeoutMs`, a slow migration would have to time out once on
    // every one of them before any got more time.
    const known = status.type === 'opened' ? 0 : this.#timeouts;
    this.#timeouts = Math.min(Math.max(known, status.timeouts), MAX_DOUBLINGS);
    if (this.#term || status.type === 'closed' || status.epoch < this.#context.engine.epoch) return;
    this.#failure = status.type === 'failed' && status.kind === 'stopped' ? status : null;
    if (status.type === 'opened') this.#outageSince = null;
    if (status.type === 'failed' && status.kind === 'outage') this.#outageSince ??= this.#now;
  }

  /** No other member can help, so callers get the factory's error instead of waiting. */
  rejectCalls(): void {
    if (this.status?.type === 'opening') this.#announceFailure();
  }

  get #now(): number {
    return this.#context.engine.host.now();
  }

  async #open(): Promise<void> {
    const { name, factory, openTimeoutMs } = this.#definition;
    const term = this.#context.createTerm(this.#context.tenure.epoch);
    this.#cancelRetry?.();
    this.#term = term;
    this.#failure = null;
    this.#isReopenPending = false;
    this.#setStatus(term, { type: 'opening' });
    try {
      // Always asynchronous, so that the factory can refer to the result of `service()`.
      do await abortable(Promise.resolve(this.#owner.readiness()), term.signal);
      while (this.#owner.readiness());
      term.signal.throwIfAborted();
      this.#startDeadline(term);
      term.signal.addEventListener('abort', () => this.#deadline?.cancel());
      const methods = await runFactory(this.#context, { name, factory, term });
      term.signal.throwIfAborted();
      this.#deadline?.cancel();
      // A factory that hung and was not slow must not leave the next hang undetected for hours.
      if (this.#now - (this.#deadline?.startedAt ?? 0) < openTimeoutMs() / 2) this.#timeouts = 0;
      this.#onOpened(term, methods);
    } catch (error) {
      const fencedEpoch = fencedEpochOf(error);
      if (fencedEpoch && !term.signal.aborted) this.#context.engine.fenced(fencedEpoch);
      // Whatever ended the attempt has dealt with it already.
      if (!term.signal.aborted) this.#onFactoryFailed(term, error, 'threw');
    }
  }

  #startDeadline(term: LeadTerm): void {
    const timeoutMs = this.#definition.openTimeoutMs() * 2 ** this.#timeouts;
    this.#deadline?.cancel();
    const cancel = this.#context.engine.host.timer(() => {
      const message = `The factory of service ${formatValue(this.name)} did not resolve within ${formatDuration(timeoutMs)}. The next attempt gets twice as long. Raise openTimeoutMs if it is always this slow.`;
      this.#timeouts = Math.min(this.#timeouts + 1, MAX_DOUBLINGS);
      this.#onFactoryFailed(term, new DoyenError('timeout', message), 'timeout');
    }, timeoutMs);
    this.#deadline = { startedAt: this.#now, cancel };
  }

  #onOpened(term: LeadTerm, methods: Methods): void {
    this.activation = new Activation(this.#owner.nextActivationId(), term.epoch, methods);
    this.#openedAt = this.#now;
    this.#outageSince = null;
    this.#setStatus(term, { type: 'opened', activation: this.activation.id });
    this.#forgetFailures();
  }

  #onFactoryFailed(term: LeadTerm, error: unknown, kind: 'threw' | 'timeout'): void {
    // During an outage, a factory that fetches a token or awaits a handshake throws in every tab. The
    // allowance is limited, or a tab that is really broken would keep the resource from the others.
    if (this.#now - (this.#outageSince ?? -Infinity) < MAX_OUTAGE_ALLOWANCE_MS)
      return this.#endAttempt(term, error, 'outage');
    this.#failures += 1;
    this.#failingSince ??= this.#now;
    // Members are told only once `Placement` has ruled out a handover, which this prompts.
    this.#owner.onCatalogChange();
    this.#endAttempt(term, error, kind);
  }

  #endAttempt(term: LeadTerm, error: unknown, kind: FailureKind): void {
    const { engine, fault } = this.#context;
    const isRetried = kind !== 'stopped' || this.#isReopenPending;
    this.#failure = {
      kind: isRetried && kind === 'stopped' ? 'outage' : kind,
      payload: this.#pack(error),
    };
    if (kind === 'outage' || kind === 'stopped') this.#announceFailure();
    // The timer is set first, so that an abort listener that closes the service also cancels it.
    if (isRetried)
      this.#cancelRetry = engine.host.timer(() => void this.#open(), this.#nextDelayMs());
    term.end(error);
    const outlook = isRetried ? 'will be retried' : 'stays closed until reopen() is called';
    const message = `Service ${formatValue(this.name)} failed and ${outlook}: ${describeThrown(error)}`;
    fault('service-failed', message, error);
  }

  #nextDelayMs(): number {
    if (this.#isReopenPending) return 0;
    if (this.#failure?.kind !== 'outage')
      return Math.min(RETRY_MS * 2 ** (this.#failures - 1), MAX_RETRY_MS);
    return this.#backoff.nextDelayMs(this.#context.engine.host.random());
  }

  #forgetFailures(): void {
    if (this.#failures === 0) return;
    this.#failures = 0;
    this.#failingSince = null;
    this.#owner.onCatalogChange();
  }

  #deactivate(term: LeadTerm, reason: DoyenError, payload: Payload): void {
    const { activation } = this;
    this.activation = null;
    if (activation) this.#owner.interrupt(activation, reason);
    const body = { activation: activation?.id ?? 0, reason: reason.code, payload };
    this.#owner.broadcast(this.#describe(term, { type: 'closed', ...body }));
  }

  #announceFailure(): void {
    if (!this.#term || !this.#failure) return;
    const { kind, payload } = this.#failure;
    this.#setStatus(this.#term, { type: 'failed', kind, payload });
  }

  #setStatus(term: LeadTerm, body: StatusBody): void {
    this.status = this.#describe(term, body);
    this.#owner.broadcast(this.status);
  }

  #describe({ epoch }: LeadTerm, body: StatusBody): StatusMessage {
    return { ...body, service: this.name, epoch, timeouts: this.#timeouts };
  }

  #pack(error: unknown): Payload {
    return packError(this.#context.payloads, error, `the factory of ${formatValue(this.name)}`);
  }
}

/** Keeps the deadline finite: about seven hours by default. */
const MAX_DOUBLINGS = 10;
const RETRY_MS = 1000;
const MAX_RETRY_MS = 30_000;
const MAX_OUTAGE_ALLOWANCE_MS = 300_000;
