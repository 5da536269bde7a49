import { DoyenError } from '../../../base/error.ts';
import { formatDuration } from '../../../base/validation.ts';
import type { InspectedCall } from '../../../node/inspection.ts';
import type { Context } from '../context.ts';
import { type Reply, STREAM_WINDOW } from '../protocol/messages.ts';
import type { Payload } from '../protocol/payload.ts';
import { unpackError } from '../protocol/remote-error.ts';
import type { Session } from '../protocol/session.ts';
import type { AnyCallOptions } from './arguments.ts';
import type { Outcome } from './outcome.ts';

/** One handle of a service. */
export interface Target {
  readonly service: string;
  /** Whether a method is idempotent. */
  isRetried(method: string): boolean;
  /** While this returns `true`, calls wait although the leader's factory has failed. */
  readonly mayRecover: (() => boolean) | undefined;
  closed: DoyenError | null;
}

/** One activation of a service on one leader. */
export interface Destination {
  readonly session: Session;
  readonly epoch: number;
  readonly activation: number;
}

/** One `withLeader()` callback. */
export interface Scope {
  readonly id: number;
  destination: Destination | null;
  /** How many calls may have started at `destination`. While there are none, the scope can still move. */
  startedCalls: number;
  closed: DoyenError | null;
}

/** Why a destination stopped answering: a planned handover, a blocked event loop, or anything else. */
export type Loss = 'planned' | 'hung' | 'failed';

export interface CallInit {
  readonly id: number;
  readonly target: Target;
  readonly scope: Scope | null;
  readonly method: string;
  /** `service.method()`, for error messages. */
  readonly operation: string;
  readonly payload: Payload;
  readonly options: AnyCallOptions;
  readonly outcome: Outcome;
}

export interface CallOwner {
  onEnd(call: Call): void;
  /** Says what an unsent call is waiting for. */
  explainWait(call: Call): string;
}

/** One transmission of a call. */
interface Attempt {
  readonly destination: Destination;
  readonly sentAt: number;
  /** How many items earlier attempts delivered. */
  readonly itemOffset: number;
  /**
   * The last thing that the leader reported. `sent` does not mean that the method has not started,
   * because only retries get a `started` receipt.
   */
  status: 'sent' | 'refused' | 'started' | 'streaming' | 'interrupted';
}

/** One call on the caller's side, across all its attempts. */
export class Call {
  readonly init: CallInit;
  /** Since when the call has been waiting on a leader that lacks the service. */
  missingSince: number | null = null;
  readonly #context: Context;
  readonly #owner: CallOwner;
  readonly #createdAt: number;
  #payload: Payload;
  /** `null` while the call is waiting, and after it has ended. */
  #attempt: Attempt | null = null;
  /** Counts across attempts, whereas each leader counts its own items from 0. */
  #itemCount = 0;
  #lastItem: unknown;
  /** How many leaders were lost while they were running this call. */
  #strikes = 0;
  #cancelTimeout: (() => void) | null = null;

  constructor(context: Context, owner: CallOwner, init: CallInit) {
    this.#context = context;
    this.#owner = owner;
    this.#createdAt = context.engine.host.now();
    this.init = init;
    this.#payload = init.payload;
    init.outcome.listener = { onRead: () => this.#pull(), onReturn: () => this.#end() };
    this.reviewTimeout();
  }

  /** Where the call has been sent, or `undefined` while it is waiting. */
  get destination(): Destination | undefined {
    return this.#attempt?.destination;
  }

  inspect(): InspectedCall {
    const progress = this.#attempt?.status === 'streaming' ? 'streaming' : 'sent';
    return {
      service: this.init.target.service,
      method: this.init.method,
      status: this.#attempt ? progress : 'waiting',
      ageMs: Math.round(this.#context.engine.host.now() - this.#createdAt),
    };
  }

  send(destination: Destination): void {
    const { id: callId, target, scope, method } = this.init;
    const { session, epoch, activation } = destination;
    if (scope?.startedCalls && scope.destination !== destination) {
      return this.#failLost('did not run: the leader of its withLeader() scope was lost.');
    }
    if (scope) {
      scope.destination = destination;
      scope.startedCalls += 1;
    }
    const sentAt = this.#context.engine.host.now();
    this.#attempt = { destination, sentAt, itemOffset: this.#itemCount, status: 'sent' };
    // A local method receives the snapshot itself, and could modify it before a retry.
    const isShared = session === this.#context.sessions.local && this.#isRetryable;
    session.send({
      type: 'call',
      callId,
      epoch,
      activation,
      service: target.service,
      method,
      payload:
        isShared && Array.isArray(this.#payload) ? structuredClone(this.#payload) : this.#payload,
      scopeId: scope?.id ?? 0,
      isRetry: this.#strikes > 0,
    });
  }

  onReply(reply: Reply): void {
    const attempt = this.#attempt;
    if (!attempt) return;
    const { payloads } = this.#context;
    const { operation, outcome } = this.init;
    try {
      if (!('payload' in reply)) {
        attempt.status = reply.type;
        if (reply.type === 'streaming') this.#onStreaming(attempt);
      } else if (reply.type === 'item') this.#onItem(reply.payload);
      else {
        // Otherwise `#end()` would send a `cancel` for a call that has finished.
        this.#attempt = null;
        if (reply.type === 'error') throw unpackError(payloads, reply.payload, operation);
        outcome.resolve(payloads.unpack(reply.payload, operation, 'return value'));
        this.#end();
      }
    } catch (error) {
      this.fail(error);
    }
  }

  /**
   * The destination is gone. The call either fails or goes back to waiting.
   *
   * @param isAccountedFor - The leader's `closed` status has arrived. It follows a reply to every
   * call that the leader started, so a call that is still `sent` never ran.
   */
  onLoss(loss: Loss, isAccountedFor: boolean): void {
    const attempt = this.#attempt;
    if (!attempt) return;
    // The former leader may be alive and still have the call, which nobody is waiting for there.
    if (!isAccountedFor) this.#cancelAttempt();
    this.#attempt = null;
    this.reviewTimeout();
    if (attempt.status === 'refused' || (isAccountedFor && attempt.status === 'sent')) {
      // Otherwise a scope whose first call was refused would stay pinned to a leader on which it
      // has done nothing, and fail instead of moving (L13).
      if (this.init.scope) this.init.scope.startedCalls -= 1;
    } else if (!this.#isRetryable) this.#failLost(this.#explainInterruption());
    else if (this.#isPoison(attempt, loss)) {
      this.#failLost(
        `is not retried again, because ${this.#strikes} leaders were lost while running it. It may have run. If it blocks the event loop, move the work to a worker or raise hangTimeoutMs.`,
      );
    } else this.#resume(attempt);
  }

  fail(error: unknown): void {
    this.#end();
    this.init.outcome.reject(error);
  }

  /** The timeout is suspended while a stream has both a reader and its leader. */
  reviewTimeout(): void {
    const { engine } = this.#context;
    const attempt = this.#attempt;
    const isFlowing = attempt?.status === 'streaming' && this.init.outcome.requested > 0;
    if (isFlowing && engine.leader && engine.epoch === attempt.destination.epoch) {
      this.#cancelTimeout?.();
      this.#cancelTimeout = null;
      return;
    }
    if (!this.#cancelTimeout) this.#startTimeout();
  }

  #startTimeout(): void {
    const { host } = this.#context.engine;
    const { timeoutMs = TIMEOUT_MS } = this.init.options;
    const dueAt = host.now() + timeoutMs;
    const expire = (): void => {
      const message = `${this.init.operation} timed out after ${formatDuration(timeoutMs)}: ${this.#explainTimeout()}`;
      this.fail(new DoyenError('timeout', message));
    };
    this.#cancelTimeout = host.timer(() => {
      // A late timer means that this node was paused, and the reply may be waiting in its queue.
      if (host.now() - dueAt < WAKE_UP_MS) expire();
      else this.#cancelTimeout = host.timer(expire, WAKE_UP_MS);
    }, timeoutMs);
  }

  get #isRetryable(): boolean {
    const { scope, target, method, options } = this.init;
    return !scope && (target.isRetried(method) || options.resume !== undefined);
  }

  /**
   * Counts a lost leader against the call (L17). Without a limit, a retried method that crashes or
   * blocks its page would take down every leader in turn.
   */
  #isPoison({ destination, sentAt, status, itemOffset }: Attempt, loss: Loss): boolean {
    // A retry gets a `started` receipt before it runs. Without one it was only queued, perhaps
    // behind the real culprit, and would otherwise be rejected along with it.
    if (loss === 'planned' || (this.#strikes > 0 && status === 'sent')) return false;
    const { outcome, options } = this.init;
    if (!outcome.isStream)
      return ++this.#strikes >= (loss === 'hung' ? MAX_HUNG_LEADERS : MAX_LOST_LEADERS);
    // A subscription that stays open for days sees many leaders go, and would reach any fixed
    // limit. So only consecutive losses right after its start count. Items prove progress only with
    // `resume`: a stream that starts over can deliver the same items and crash again.
    const hasAdvanced = options.resume && this.#itemCount > itemOffset;
    if (hasAdvanced || destination.session.heardAt >= sentAt + STREAM_PROBATION_MS)
      this.#strikes = 0;
    return ++this.#strikes > MAX_LOST_LEADERS;
  }

  #resume({ itemOffset }: Attempt): void {
    const { options, operation } = this.init;
    if (!options.resume || this.#itemCount === itemOffset) return;
    try {
      this.#payload = this.#context.payloads.pack(
        options.resume(this.#lastItem),
        operation,
        'input',
      );
    } catch (error) {
      this.fail(error);
    }
  }

  #onStreaming({ destination }: Attempt): void {
    this.init.outcome.startStream();
    this.#pull();
    // `#isPoison()` clears the strikes if the leader was heard from after the probation. A stream
    // without items causes no traffic, so this asks for some.
    if (this.#strikes > 0) {
      this.#context.engine.host.timer(() => destination.session.probe(), STREAM_PROBATION_MS);
    }
  }

  #onItem(payload: Payload): void {
    const { operation, outcome } = this.init;
    if (++this.#itemCount > outcome.requested + STREAM_WINDOW) {
      throw new RangeError(`${operation}: the leader sent more items than were requested.`);
    }
    this.#lastItem = this.#context.payloads.unpack(payload, operation, 'item');
    outcome.push(this.#lastItem);
  }

  #pull(): void {
    const attempt = this.#attempt;
    if (attempt?.status !== 'streaming') return;
    const requested = this.init.outcome.requested - attempt.itemOffset;
    if (requested > 0)
      attempt.destination.session.send({ type: 'pull', callId: this.init.id, requested });
    this.reviewTimeout();
  }

  #explainTimeout(): string {
    const attempt = this.#attempt;
    if (!attempt || !this.#context.engine.leader) return this.#owner.explainWait(this);
    if (attempt.status === 'refused') return 'the leader is handing over. Raise timeoutMs.';
    if (attempt.status === 'streaming' && this.init.outcome.requested === 0) {
      return 'nothing is reading the stream. Iterate it with for await.';
    }
    return `the leader (${attempt.destination.session.member.id}) has not answered, and the method may still be running. Raise timeoutMs if it is slow.`;
  }

  #explainInterruption(): string {
    if (this.init.scope) return 'may have run, but the leader of its withLeader() scope was lost.';
    return this.init.outcome.isStream
      ? 'ended because its leader was lost. Pass the resume option to continue on the next leader.'
      : 'may have run, but the leader was lost or closed the service before it answered. List the method in retry if it is idempotent.';
  }

  #failLost(explanation: string): void {
    this.fail(new DoyenError('leader-lost', `${this.init.operation} ${explanation}`));
  }

  #cancelAttempt(): void {
    this.#attempt?.destination.session.send({ type: 'cancel', callId: this.init.id });
  }

  #end(): void {
    this.#cancelAttempt();
    this.#attempt = null;
    this.#cancelTimeout?.();
    this.init.outcome.listener = undefined;
    this.#owner.onEnd(this);
  }
}

const TIMEOUT_MS = 30_000;
const WAKE_UP_MS = 100;
const MAX_HUNG_LEADERS = 2;
const MAX_LOST_LEADERS = 3;
/** A leader that still answers this long after a stream was sent has not been taken down by it. */
const STREAM_PROBATION_MS = 400;
