import { DoyenError } from '../../base/error.ts';
import type { Member } from '../../base/member.ts';
import { formatValue } from '../../base/validation.ts';
import type { FaultEvent } from '../../node/event.ts';
import { FaultWarnings } from '../../node/fault-warnings.ts';
import type { DoyenNode } from '../../node/node.ts';
import type { Term } from '../../node/term.ts';
import type { Scope } from '../service/client/call.ts';
import { formatDuration } from '../service/context.ts';
import { type Endpoint, endpointOf } from '../service/endpoint.ts';
import type { StatusMessage } from '../service/protocol/messages.ts';
import { unpackError } from '../service/protocol/remote-error.ts';
import type { Invocation } from '../service/proxy.ts';
import type { HostedService } from '../service/server/hosted-service.ts';
import { type SharedState, state } from '../service/state.ts';
import type { Definition } from './definition.ts';
import type { Snapshot } from './types.ts';

/** What each tab says about itself. */
interface Meta {
  readonly version: number;
  /** How often the factory has missed its deadline. Shared, so that the next tab allows more time. */
  readonly overruns: number;
}

/** One tab's part in a resource: a service, a state, and candidacy that follows the version. */
export class Participant {
  readonly node: DoyenNode;
  readonly #definition: Definition;
  readonly #key: string;
  readonly #onChange: (snapshot: Snapshot<unknown>) => void;
  readonly #endpoint: Endpoint;
  readonly #service: HostedService;
  readonly #state: SharedState<unknown>;
  readonly #warnings = new FaultWarnings();
  #hasValue = false;
  #isCandidate = false;
  #highestVersionSeen = 0;
  #isClosing = false;
  #overruns = 0;
  #failure: { status: StatusMessage; error: DoyenError } | undefined;

  /** @param node - A node that joined with `candidate: false`. */
  constructor(
    node: DoyenNode,
    definition: Definition,
    key: string,
    onChange: (snapshot: Snapshot<unknown>) => void,
  ) {
    const { name, initial } = definition;
    this.node = node;
    this.#definition = definition;
    this.#key = key;
    this.#onChange = onChange;
    this.#state = state(node, name, initial);
    this.#endpoint = endpointOf(node, 'shared()');
    const factory = (term: Term) => this.#open(term);
    this.#service = this.#endpoint.server.define({ name, factory, openTimeoutMs: Infinity });
    const review = (): void => queueMicrotask(() => this.#review());
    this.#endpoint.client.onStatusChange = review;
    this.#state.subscribe(() => this.#notify());
    for (const type of NODE_EVENTS) node.addEventListener(type, review);
    node.addEventListener('fault', (fault) => this.#warn(fault));
    node.leadership.addEventListener('change', review);
    this.#state.ready().then(() => {
      this.#hasValue = true;
      this.#notify();
    }, review);
    this.#announce();
    review();
  }

  call(invocation: Invocation): void {
    const { name: service, retry } = this.#definition;
    const mayRecover = () => this.#isAwaitingTurn;
    this.#endpoint.client.call({ service, retry, mayRecover, closed: null }, invocation);
  }

  closeScope(scope: Scope): void {
    this.#endpoint.client.closeScope(scope);
  }

  /** The definition has changed. Withdrawing briefly lets running calls finish on the old code. */
  reload(): void {
    this.#failure = undefined;
    this.#service.failures = 0;
    this.#endpoint.server.onCatalogChange();
    this.#setCandidacy(false);
    this.#announce();
    this.#review();
  }

  /** Hands over if this tab leads, then leaves. */
  close(): void {
    this.#isClosing = true;
    this.#review();
  }

  /** Leaves without a handover, and rejects this tab's pending calls. */
  abort(error: DoyenError): void {
    this.#isClosing = true;
    this.#endpoint.client.close(error);
    void this.node.engine.leave();
  }

  get #isLeader(): boolean {
    return this.node.leadership.current?.link === 'self';
  }

  get #isBehind(): boolean {
    const awake = this.node.members.filter(({ status }) => status === 'alive');
    return this.#definition.version < highest(awake, 'version');
  }

  /** A leader whose factory fails hands over to an eligible tab that has not failed yet. */
  get #isAwaitingTurn(): boolean {
    return this.#service.failures === 0 && !this.#isBehind;
  }

  #review(): void {
    const { node } = this;
    if (node.state === 'left' || node.state === 'failed') return;
    this.#highestVersionSeen = Math.max(this.#highestVersionSeen, highest(node.members, 'version'));
    this.#overruns = Math.max(this.#overruns, highest(node.members, 'overruns'));
    // Until the other tabs have introduced themselves, one of them may have a higher version.
    this.#setCandidacy(node.state !== 'joining' && !this.#isBehind && !this.#isClosing);
    if (this.#isClosing && !this.#isLeader) void node.leave();
    this.#notify();
  }

  #notify(): void {
    if (this.#isClosing) return;
    const { client, payloads } = this.#endpoint;
    const { name } = this.#definition;
    const status = client.statusOf(name);
    // The error stays while the factory is retried, so that the status does not flicker.
    if (status?.type === 'opened') this.#failure = undefined;
    else if (
      status?.type === 'failed' &&
      status !== this.#failure?.status &&
      !this.#isAwaitingTurn
    ) {
      this.#failure = {
        status,
        error: resourceError(name, unpackError(payloads, status.payload, name)),
      };
    }
    const common = {
      value: this.#state.value,
      isLeader: this.#isLeader,
      isOutdated: this.#definition.version < this.#highestVersionSeen,
    };
    const isReady = status?.type === 'opened' && this.#hasValue;
    this.#onChange(
      this.#failure
        ? { ...common, status: 'error', error: this.#failure.error }
        : { ...common, status: isReady ? 'ready' : 'connecting', error: undefined },
    );
  }

  /** The default warning refers to a cluster and a node, which users of `shared()` never see. */
  #warn(fault: FaultEvent): void {
    if (!this.#warnings.admit(fault, this.node.engine.host.now())) return;
    const { code, message, cause } = fault;
    const key = this.#key && ` for key ${formatValue(this.#key)}`;
    const detail =
      code === 'service-failed' ? 'will reopen after:' : `reported ${code}: ${message}`;
    const text = `[doyen] shared(${formatValue(this.#definition.name)})${key} ${detail}`;
    const isWrapped = cause instanceof DoyenError && cause.code === 'resource-failed';
    const original = isWrapped ? cause.cause : cause;
    console.warn('%s', text, ...(original === undefined ? [] : [original]));
  }

  #setCandidacy(isCandidate: boolean): void {
    if (isCandidate === this.#isCandidate) return;
    this.#isCandidate = isCandidate;
    this.node.leadership.setCandidacy(isCandidate);
  }

  #announce(): void {
    this.node.setMeta({
      version: this.#definition.version,
      overruns: this.#overruns,
    } satisfies Meta);
  }

  async #open(term: Term): Promise<object> {
    const { name, factory, hangTimeoutMs } = this.#definition;
    const { signal, epoch } = term;
    const fail = (error: unknown): void => {
      if (!signal.aborted) this.#service.fail(resourceError(name, error));
    };
    const cancelDeadline = this.#startDeadline(fail);
    signal.addEventListener('abort', cancelDeadline);
    try {
      const methods = await factory({
        key: this.#key,
        epoch,
        signal,
        previous: this.#state.value,
        publish: (value) => {
          if (!signal.aborted) this.#state.set(term, value);
        },
        fail,
        name,
        cluster: this.node.cluster,
        hangTimeoutMs,
        restart: (reason) => {
          if (!signal.aborted) this.#endpoint.server.restart(this.#service, reason);
        },
      });
      // No tab may become ready before it has the value that the factory published.
      this.#endpoint.stateSync.flush();
      return Object(methods);
    } catch (error) {
      throw resourceError(name, error);
    } finally {
      cancelDeadline();
    }
  }

  #startDeadline(fail: (error: DoyenError) => void): () => void {
    const { name, hangTimeoutMs } = this.#definition;
    const overruns = this.#overruns;
    const limitMs = hangTimeoutMs * 2 ** overruns;
    return this.#endpoint.clock.timer(() => {
      this.#overruns = overruns + 1;
      this.#announce();
      const message = `shared(${formatValue(name)}): the factory did not resolve within ${formatDuration(limitMs)}. The next attempt gets twice as long. Raise hangTimeoutMs if it is always this slow.`;
      fail(new DoyenError('hung', message));
    }, limitMs);
  }
}

/** Gives any failure a code. */
export function resourceError(name: string, cause: unknown): DoyenError {
  if (cause instanceof DoyenError) return cause;
  const detail = cause instanceof Error ? cause.message : formatValue(cause);
  const message = `shared(${formatValue(name)}) failed: ${detail} (see error.cause)`;
  return new DoyenError('resource-failed', message, { cause });
}

function highest(members: readonly Member[], field: keyof Meta): number {
  return Math.max(0, ...members.map(({ meta }) => Object(meta)[field]).filter(Number.isFinite));
}

const NODE_EVENTS = [
  'memberjoin',
  'memberupdate',
  'memberleave',
  'membersuspect',
  'memberalive',
  'statechange',
] as const;
