import type { Member } from '../../src/base/member.ts';
import type { NodeState } from '../../src/base/reasons.ts';
import type { Effect, MachineEvent } from '../../src/engines/mesh/machine/effect.ts';
import type { Machine } from '../../src/engines/mesh/machine/machine.ts';
import type { Outgoing } from '../../src/engines/mesh/machine/members/channels.ts';

/** A test-controlled state machine for testing the surrounding runtime in isolation. */
export class ScriptedMachine {
  /** Names and arguments of the inputs, without `now`. */
  readonly inputs: unknown[][] = [];
  readonly members = Object.freeze([member('me', 'self'), member('other')]);
  state: NodeState = 'joined';
  readonly candidate = true;
  leader: Member | null = null;
  epoch = 0;
  isLeading = false;
  /** Whether a majority has replied since the last confirmation request. */
  isConfirmed = false;
  validForMs = 1000;
  deadline = Number.POSITIVE_INFINITY;
  readonly election = {
    resign: () => this.#input('resign'),
    transfer: (id: string) => {
      this.#input('transfer', id);
      return true;
    },
    setIneligible: (reason: string, isIneligible: boolean) =>
      this.#input('setIneligible', reason, isIneligible),
    isInTerm: false,
    requestConfirmation: () => this.#input('requestConfirmation'),
    isConfirmed: () => this.isConfirmed,
  };
  /** Input handlers, keyed by input name. */
  readonly reactions: Record<string, (...input: unknown[]) => void> = {};
  /** Runs on each `discovery()` call, which is not recorded as an input. */
  act: (script: ScriptedMachine) => void = () => undefined;
  #effects: Effect[] = [];

  /** This object, cast to the type that the runtime expects. */
  get machine(): Machine {
    return this as unknown as Machine;
  }

  emit(...events: MachineEvent[]): void {
    this.#effects.push(...events);
  }

  send(text: string, lane: 'control' | 'data' = 'control'): void {
    this.#effects.push({ type: 'send', peer: 'p1', lane, bytes: new TextEncoder().encode(text) });
  }

  startTerm(epoch: number): void {
    this.isLeading = true;
    this.election.isInTerm = true;
    this.epoch = epoch;
    this.leader = this.members[0] ?? null;
    this.emit({ type: 'termstart', epoch });
    this.emit({ type: 'change', leader: this.leader, epoch, previous: null, reason: 'elected' });
  }

  endTerm(reason: (MachineEvent & { type: 'termend' })['reason']): void {
    this.isLeading = false;
    this.election.isInTerm = false;
    const previous = this.leader;
    this.leader = null;
    this.emit({ type: 'termend', epoch: this.epoch, reason });
    this.emit({ type: 'change', leader: null, epoch: this.epoch, previous, reason: 'vacated' });
  }

  drain(): Effect[] {
    return this.#effects.splice(0);
  }

  nextDeadline(): number {
    return this.deadline;
  }

  input(_now: number, act: (machine: this) => void): void {
    act(this);
  }

  validUntil(now: number): number {
    return this.isLeading ? now + this.validForMs : 0;
  }

  advance(now: number): void {
    this.#input('advance', now);
  }

  lifecycle(kind: string): void {
    this.#input('lifecycle', kind);
  }

  linkUp(peer: string): void {
    this.#input('linkUp', peer);
  }

  discovery(): void {
    this.act(this);
  }

  receive(peer: string, bytes: Uint8Array): void {
    this.#input('receive', peer, bytes.length);
  }

  jobStatusOf(): undefined {
    return undefined;
  }

  setJobStatus(): void {
    return;
  }

  leave(): void {
    this.#input('leave');
  }

  channelSend({ channel, to, data, epoch }: Outgoing): boolean {
    this.#input('channelSend', channel, to, data, epoch);
    return to !== 'nobody';
  }

  #input(name: string, ...input: unknown[]): void {
    this.inputs.push([name, ...input]);
    this.reactions[name]?.(...input);
  }
}

export function member(id: string, link: Member['link'] = 'direct'): Member {
  return Object.freeze({
    id,
    instance: `${id}-1`,
    incarnation: 0,
    startedAt: 1,
    status: 'alive',
    link,
    visibility: 'visible',
    candidate: true,
  });
}
