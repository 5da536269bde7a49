import type { DoyenNode, Inspection, Member } from '@doyen/core';
import {
  DoyenError,
  type EngineEvent,
  type Failure,
  type Feature,
  type FeatureHost,
  formatValue,
  type HandoverReason,
  hasEnded,
  isBounce,
  leftError,
  type Proposal,
  pause,
  REPLICATION_CHANNEL,
} from '@doyen/core/internal';
import type { Definition } from '../protocol/definition.ts';
import { type DeviceIdentity, identifyDevice } from './device.ts';
import { ReplicaDriver } from './driver.ts';
import type { MemoryGate } from './inbox.ts';
import { decodePacket, sendPacket } from './network.ts';

/** Opens a state on a node or, if it is already open, replaces its definition. */
export function openState(
  node: DoyenNode,
  definition: Definition,
  admits?: MemoryGate,
): ReplicaDriver {
  const known = node.features.find(REPLICATION_CHANNEL) as Registry | undefined;
  return (known ?? node.features.add(new Registry(node.featureHost))).open(definition, admits);
}

/** Routes a node's events to its replicated states. */
class Registry implements Feature {
  readonly channel = REPLICATION_CHANNEL;
  readonly #node: FeatureHost;
  readonly #drivers = new Map<string, ReplicaDriver>();
  readonly #departed = new Map<string, Member>();
  readonly #device: Promise<DeviceIdentity>;

  constructor(node: FeatureHost) {
    this.#node = node;
    this.#device = identifyDevice(node);
    const { topology } = node.engine;
    if (topology.kind === 'devices') topology.groupByDevice((instance) => this.#deviceOf(instance));
    if (topology.kind === 'quorum') topology.afterRemoval((id) => this.#awaitRemoval(id));
  }

  open(definition: Definition, admits?: MemoryGate): ReplicaDriver {
    const known = this.#drivers.get(definition.name);
    if (!definition.persist && this.#node.engine.topology.kind !== 'devices') {
      throw new DoyenError(
        'unsupported',
        `${definition.operation}: persist: false works only among devices. Tabs and quorum() commit by storing the state. Use shared() for a value in memory, or call forget() when you are done.`,
      );
    }

    // A state that is closed while its node runs has been forgotten, and can be opened afresh.
    if (known && (!known.closed || hasEnded(this.#node.engine.state))) {
      known.redefine(definition);
      return known;
    }

    if (!known && this.#drivers.size >= MAX_REPLICATED_STATES) {
      throw new RangeError(
        `replicated(): cannot open ${formatValue(definition.name)}: a node has at most ${MAX_REPLICATED_STATES} replicated states.`,
      );
    }

    const counters = known?.counters ?? {
      callId: 0,
      ballot: 0,
      revision: 0,
      transfer: 0,
      journal: 0,
    };
    const driver = new ReplicaDriver(this.#node, definition, {
      departed: this.#departed,
      counters,
      admits,
    });
    this.#drivers.set(definition.name, driver);

    if (hasEnded(this.#node.engine.state)) driver.close(leftError());
    // A deletion that is still under way would otherwise remove what the new replica saves.
    driver.started = Promise.allSettled([known?.deletion]).then(() => driver.start(this.#device));
    return driver;
  }

  /** `lead()` work should run on the code that understands the state (R14). */
  propose(): Proposal | undefined {
    const outdated = this.#running.filter(({ replica }) => replica.isOutdated);
    const targets = outdated.flatMap(({ upgradedMembers }) => upgradedMembers);
    return outdated.length > 0 ? { reason: 'outdated-version', targets } : undefined;
  }

  /**
   * Actions keep running under an outdated leader, because another member stands in (R17). So if a
   * new release breaks a service or a job, leadership may return to the old code, where both work.
   */
  veto(member: Member, reason: HandoverReason): string | undefined {
    if (OUTAGES.includes(reason)) return undefined;
    const ahead = this.#running.find((driver) => driver.isAheadOf(member));
    return ahead && `it has an older version of the state ${formatValue(ahead.name)}`;
  }

  inspect(): Pick<Inspection, 'replicas'> {
    return { replicas: this.#listed.map((driver) => driver.inspect()) };
  }

  onEvent(event: EngineEvent): void {
    if (event.type === 'message') {
      this.#onPacket(event.from, event.data);
      return;
    }
    if (event.type === 'statechange' && hasEnded(event.state)) {
      this.#close(event.error);
      return;
    }

    if (event.type === 'memberjoin') this.#departed.delete(event.member.instance);
    if (event.type === 'memberleave' && event.reason !== 'evicted') this.#onDeparture(event.member);

    const isLoss = event.type === 'memberleave' || event.type === 'membersuspect';
    // The previous leader may be a tab that was never a member here, such as one with the same id.
    const isPromotion = event.type === 'change' && event.leader?.instance === this.#node.instance;
    const member = event.type === 'memberupdate' ? event.member : null;
    const isHidden = member?.link === 'self' && member.visibility === 'hidden';

    for (const driver of this.#running) {
      const { loop, replica } = driver;
      if (isHidden) driver.onHidden();
      if (event.type === 'closing' || event.type === 'freezing') driver.flush();
      if (event.type === 'closing') replica.onClosing();
      if (isLoss || isPromotion) driver.reloadCopies();
      if (event.type !== 'change') loop.schedule();
      else loop.push(() => replica.onLeaderChange(event.leader?.instance ?? null, event.reason));
    }
  }

  get #running(): ReplicaDriver[] {
    return this.#listed.filter(({ closed }) => !closed);
  }

  /** Forgotten states stay in the table for their counters. */
  get #listed(): ReplicaDriver[] {
    return [...this.#drivers.values()].filter(({ deletion }) => !deletion);
  }

  #onPacket(from: Member, data: Uint8Array): void {
    if (isBounce(data)) {
      for (const driver of this.#drivers.values()) {
        driver.receive(from.instance, { type: 'absent' });
      }
      return;
    }

    const packet = decodePacket(this.#node, from, data);
    if (!packet) return;

    const [name, message] = packet;
    const driver = this.#drivers.get(name);
    if (driver?.closed) {
      if (message.type !== 'closed') driver.sendClosed(from);
      return;
    }
    if (driver) driver.receive(from.instance, message);
    else if (message.type === 'hello') sendPacket(this.#node, from, name, { type: 'absent' });
  }

  #onDeparture(member: Member): void {
    this.#departed.set(member.instance, member);
    const [oldest] = this.#departed.keys();
    if (oldest && this.#departed.size > MAX_DEPARTED_MEMBERS) this.#departed.delete(oldest);
  }

  #close(failure: Failure | undefined): void {
    const error = failure ? new DoyenError(failure.code, failure.message) : leftError();
    for (const driver of this.#running) {
      driver.replica.saveWaiting({ isLast: true });
      driver.close(error);
    }
  }

  #deviceOf(instance: string): string {
    for (const { directory } of this.#drivers.values()) {
      const device = directory.profileOf(instance)?.device;
      if (device) return device;
    }
    return instance;
  }

  /** Switching off a voter that a state still counts on could cost that state its quorum (R6). */
  async #awaitRemoval(id: string): Promise<void> {
    const { platform } = this.#node.engine;
    const deadline = platform.now() + REMOVAL_MS;
    for (const driver of this.#listed) {
      const { client } = driver.replica;
      // A state that has not been recovered yet may depend on any voter.
      while (client.published?.voters.some((set) => Object.values(set).includes(id)) ?? true) {
        if (driver.closed) throw driver.closed;
        if (platform.now() >= deadline) {
          throw new DoyenError(
            'timeout',
            `Voter ${formatValue(id)} was removed, but ${formatValue(driver.name)} still depends on it. Keep it running, and check that every other voter has called replicated().`,
          );
        }

        driver.loop.schedule();
        await pause(platform, REMOVAL_CHECK_MS);
      }
    }
  }
}

const OUTAGES: readonly HandoverReason[] = [
  'service-failed',
  'service-missing',
  'work-failed',
  'work-missing',
];
const MAX_REPLICATED_STATES = 256;
const MAX_DEPARTED_MEMBERS = 1024;
const REMOVAL_MS = 10_000;
const REMOVAL_CHECK_MS = 50;
