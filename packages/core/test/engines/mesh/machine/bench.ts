import type { Effect, MachineEvent } from '../../../../src/engines/mesh/machine/effect.ts';
import { byRank } from '../../../../src/engines/mesh/machine/election/by-rank/by-rank.ts';
import { oldestNode } from '../../../../src/engines/mesh/machine/election/strategy.ts';
import { Machine, type MachineOptions } from '../../../../src/engines/mesh/machine/machine.ts';
import type { Message } from '../../../../src/engines/mesh/machine/wire/message.ts';
import { encode } from '../../../../src/engines/mesh/machine/wire/message.ts';
import type { MemberRecord } from '../../../../src/engines/mesh/machine/wire/record.ts';

/** Creates a single machine whose peers are scripted by the test. */
export function lone(options: Partial<MachineOptions> = {}): Machine {
  return new Machine({
    id: 'me',
    instance: 'me-1',
    startedAt: 1000,
    cluster: 'c',
    elect: byRank(oldestNode()),
    fingerprint: 'test',
    detection: { heartbeatIntervalMs: 1000, suspicionMs: 20_000, minLeaderSuspicionMs: 2000 },
    joinGraceMs: 3000,
    isMinEpochPending: false,
    random: () => 0.5,
    now: 0,
    wallNow: 1_800_000_000_000,
    ...options,
  });
}

export function record(patch: Partial<MemberRecord> = {}): MemberRecord {
  return {
    id: 'you',
    instance: 'you-1',
    birth: 1,
    incarnation: 1,
    startedAt: 2000,
    status: 'alive',
    candidate: true,
    claimed: 0,
    reason: 'elected',
    succeeds: 0,
    yielded: 0,
    nodeCount: 0,
    createdAt: 0,
    sideSize: 0,
    hidden: false,
    hasJob: false,
    failedTurns: 0,
    meta: '',
    ...patch,
  };
}

/** A message in which the peer claims leadership in epoch `claimed`. */
export function claim(claimed: number, incarnation = 2): Message<'records'> {
  return { type: 'records', records: [record({ claimed, incarnation })] };
}

export function hello(patch: Partial<Message<'hello'>> = {}): Message<'hello'> {
  const self = patch.self ?? record();
  return {
    type: 'hello',
    fingerprint: 'test',
    known: true,
    self,
    records: [self],
    ...patch,
  };
}

export function deliver(machine: Machine, peer: string, message: Message, now: number): void {
  machine.input(now, (it) => it.receive(peer, encode(message)));
}

/** A machine that has met one peer, over the link `link`. */
export function paired(options: Partial<MachineOptions> = {}): Machine {
  const machine = lone(options);
  machine.input(0, (it) => it.linkUp('link'));
  deliver(machine, 'link', hello(), 10);
  machine.advance(200);
  machine.drain();
  return machine;
}

export function events(effects: readonly Effect[]): MachineEvent[] {
  return effects.filter((effect) => effect.type !== 'send' && effect.type !== 'store');
}

export function leads(machine: Machine, now: number): boolean {
  return machine.validUntil(now) > 0;
}

/** A snapshot for asserting that nothing changed. */
export function view(machine: Machine): unknown {
  const { state, members, leader, epoch } = machine;
  return structuredClone({ state, members, leader, epoch });
}
