import type { Context } from '../context.ts';
import type { CatalogMessage } from '../protocol/messages.ts';
import type { Session } from '../protocol/session.ts';
import type { HostedService } from './hosted-service.ts';

/**
 * Moves leadership away from a node whose factory fails (L6).
 *
 * A handover reopens every service, so the target must be able to run everything that works here.
 * Members on which the factory has already failed get another turn only at growing intervals.
 */
export class Placement {
  readonly #context: Context;
  readonly #services: ReadonlyMap<string, HostedService>;
  /** Each member's services and their consecutive failures, as reported in this term. */
  readonly #catalogs = new WeakMap<Session, { epoch: number; failures: Map<string, number> }>();

  constructor(context: Context, services: ReadonlyMap<string, HostedService>) {
    this.#context = context;
    this.#services = services;
  }

  onCatalog(session: Session, { services }: CatalogMessage): void {
    this.#catalogs.set(session, { epoch: this.#context.engine.epoch, failures: new Map(services) });
  }

  /** Hands over if another member may do better. Otherwise lets calls to failing services reject. */
  review(): void {
    for (const service of this.#services.values()) {
      if (!service.isBackingOff) continue;
      const target = this.#findTarget(service);
      if (target) return this.#handOver(service, target);
      if (!this.#isAwaitingCatalogs(service)) service.rejectCalls();
    }
  }

  /** Hands over to a member that can run `name` in addition to every service here, if there is one. */
  handOverMissing(name: string): void {
    const names = [name, ...this.#services.keys()];
    const target = this.#candidates.find((session) =>
      names.every((each) => this.#failuresOf(session)?.get(each) === 0),
    );
    if (target) this.#context.transfer(target.member.id).catch(() => undefined);
  }

  /** Whether a member has reported a failure of a service that works here. */
  wouldFailOn(session: Session): boolean {
    const theirs = this.#catalogs.get(session)?.failures;
    return [...this.#services.values()].some(
      ({ name, failures }) => failures === 0 && theirs?.get(name),
    );
  }

  get #candidates(): Session[] {
    const { engine, sessions } = this.#context;
    return sessions.peers.filter(
      ({ member, isAbsent }) =>
        member.candidate && !isAbsent && engine.responseTimeoutMs(member.id) > 0,
    );
  }

  #failuresOf(session: Session): Map<string, number> | undefined {
    const catalog = this.#catalogs.get(session);
    return catalog?.epoch === this.#context.engine.epoch ? catalog.failures : undefined;
  }

  #failingMs({ failingSince }: HostedService): number {
    return this.#context.engine.host.now() - (failingSince ?? Infinity);
  }

  /** A new leader may not have heard yet of the member that could take over. */
  #isAwaitingCatalogs(service: HostedService): boolean {
    const { engine } = this.#context;
    if (this.#failingMs(service) >= CATALOG_WAIT_MS) return false;
    const isDiscovering = engine.introductionsDueAt > engine.host.now();
    return isDiscovering || this.#candidates.some((session) => !this.#failuresOf(session));
  }

  #findTarget(failing: HostedService): Session | undefined {
    const working = [...this.#services.values()].filter(({ failures }) => failures === 0);
    const turnMs = Math.min(TURN_MS * 2 ** failing.handovers, MAX_TURN_MS);
    // Timeouts double, so they space out the turns by themselves.
    const isTurnOver = failing.hasTimedOut || this.#failingMs(failing) >= turnMs;
    let fewestFailures = isTurnOver ? Infinity : 1;
    let target: Session | undefined;
    for (const session of this.#candidates) {
      const theirs = this.#failuresOf(session);
      const failures = theirs?.get(failing.name) ?? Infinity;
      if (failures < fewestFailures && working.every(({ name }) => theirs?.get(name) === 0)) {
        fewestFailures = failures;
        target = session;
      }
    }
    return target;
  }

  #handOver(service: HostedService, target: Session): void {
    service.handovers += 1;
    // If the target does not take over, this keeps it from being chosen again right away.
    const theirs = this.#failuresOf(target);
    theirs?.set(service.name, (theirs.get(service.name) ?? 0) + 1);
    this.#context.transfer(target.member.id).catch(() => undefined);
  }
}

const CATALOG_WAIT_MS = 1000;
/** How long a leader retries by itself before a member that has also failed gets another turn. */
const TURN_MS = 30_000;
const MAX_TURN_MS = 600_000;
