import type { Effect, MachineEvent } from '../../../../../../src/engines/mesh/machine/effect.ts';
import {
  decodeBallot,
  encodeBallot,
} from '../../../../../../src/engines/mesh/machine/election/by-vote/ballot-codec.ts';
import type { BallotMessage } from '../../../../../../src/engines/mesh/machine/election/by-vote/ballot-message.ts';
import { encodeRecord } from '../../../../../../src/engines/mesh/machine/election/by-vote/record-codec.ts';
import type {
  Voter,
  VoterConfig,
} from '../../../../../../src/engines/mesh/machine/election/by-vote/voter-config.ts';
import type { VoterRecord } from '../../../../../../src/engines/mesh/machine/election/by-vote/voter-record.ts';
import type { Machine } from '../../../../../../src/engines/mesh/machine/machine.ts';
import type { Message } from '../../../../../../src/engines/mesh/machine/wire/message.ts';
import { decode, encode } from '../../../../../../src/engines/mesh/machine/wire/message.ts';
import { type QuorumOptions, quorum } from '../../../../../../src/engines/mesh/quorum.ts';
import { votingOf } from '../../../../../../src/engines/mesh/voters.ts';
import { hello, lone, record } from '../../bench.ts';

/** A message between voters. */
type Word = BallotMessage | Message<'transfer'>;

/**
 * Runs the state machine of the voter `me` against two scripted peers, `she` and `you`. Store
 * writes complete immediately.
 */
export class PollingStation {
  readonly machine: Machine;
  readonly said: Word[] = [];
  readonly events: MachineEvent[] = [];
  /** Writes since the voter started. */
  writeCount = 0;
  /** Why the voter rejected its record. */
  problem: string | null = null;
  /** A peer that does not answer pings. */
  silent: string | null = null;
  /** Whether `you` denies every pre-vote, so that each campaign fails after 1.5 s. */
  isOpposed = false;
  #now = 0;

  constructor(stored: Partial<VoterRecord> = {}, vote: Partial<QuorumOptions> = {}) {
    const { elect } = quorum({ voters: ['me', 'she', 'you'], ...vote });
    const owner = { cluster: 'c', id: 'me' };
    this.machine = lone({ elect, hasStore: true });
    const bytes = encodeRecord({ ...RECORD, ...stored }, owner);
    this.machine.input(0, (machine) => {
      this.problem = votingOf(machine).restore(bytes, 'unused');
    });
    this.#settle();
    // Leave out the rewrite of a valid record (Q1e).
    if (!this.problem) this.writeCount = 0;
    for (const id of ['she', 'you']) {
      this.machine.input(0, (it) => it.linkUp(id));
      const self = record({ id, instance: `${id}-1`, birth: 1 });
      this.machine.input(0, (it) => it.receive(id, encode(hello({ self }))));
    }
    this.#settle();
    // A restored voter waits this long for a leader, then campaigns within 300 ms.
    this.run(3501);
  }

  get now(): number {
    return this.#now;
  }

  /** Advances time. The peers answer only pings. */
  run(ms: number): void {
    const end = this.#now + ms;
    while (this.machine.nextDeadline() <= end) {
      this.#now = Math.max(this.#now, this.machine.nextDeadline());
      this.machine.advance(this.#now);
      this.#settle();
    }
    this.#now = end;
  }

  /** Delivers a message from a peer. */
  hear(word: Word | Uint8Array, from = 'you'): void {
    this.machine.input(this.#now, (it) => it.receive(from, encode(sealed(word))));
    this.#settle();
  }

  /** Clears the sent messages and returns those of the given type. */
  replies<T extends Word['type']>(type: T): Extract<Word, { type: T }>[] {
    const said = this.said.splice(0);
    return said.filter((message): message is Extract<Word, { type: T }> => {
      return message.type === type;
    });
  }

  /** Clears the events and returns the rule ids of the violations among them. */
  violations(): string[] {
    return this.events.splice(0).flatMap((event) => {
      return event.type === 'violation' ? [event.rule] : [];
    });
  }

  /** Advances time until the machine sends a message of the given type, and returns it. */
  until<T extends Word['type']>(type: T): Extract<Word, { type: T }> {
    for (let waitedMs = 0; waitedMs < 5000; waitedMs += 10) {
      const found = this.said.find((message) => message.type === type);
      this.said.length = 0;
      if (found) return found as Extract<Word, { type: T }>;
      this.run(10);
    }
    throw new Error(`nobody was told "${type}"`);
  }

  /** Wins the next epoch with the vote of `you` and acquires a lease. */
  win(evidence = ''): void {
    for (const isPreVote of [true, false]) {
      this.hear({ ...vote(this.until('request-vote').epoch), isPreVote, evidence });
    }
    this.hear(ack(this.until('heartbeat')));
  }

  #settle(): void {
    for (let effects = this.machine.drain(); effects.length > 0; effects = this.machine.drain()) {
      for (const effect of effects) this.#take(effect);
    }
  }

  #take(effect: Effect): void {
    if (effect.type === 'store') {
      this.writeCount += 1;
      this.machine.input(this.#now, (machine) => votingOf(machine).stored(effect.ticket));
    } else if (effect.type === 'send') {
      const message = decode(effect.bytes);
      if (message.type === 'ballot') this.#takeBallot(effect.peer, decodeBallot(message.payload));
      if (message.type === 'transfer') this.said.push(message);
      if ((message.type === 'ping' || message.type === 'beat') && effect.peer !== this.silent) {
        this.machine.input(this.#now, (it) =>
          it.receive(effect.peer, encode({ ...message, type: 'pong', claim: 0 })),
        );
      }
    } else this.events.push(effect);
  }

  #takeBallot(peer: string, ballot: BallotMessage): void {
    this.said.push(ballot);
    if (!this.isOpposed || peer !== 'you' || ballot.type !== 'request-vote') return;
    const denial = encode(sealed(vote(ballot.epoch, { isPreVote: true, denial: 'sticky' })));
    this.machine.input(this.#now, (it) => it.receive(peer, denial));
  }
}

function sealed(word: Word | Uint8Array): Message {
  if (word instanceof Uint8Array) return { type: 'ballot', payload: word };
  return word.type === 'transfer' ? word : { type: 'ballot', payload: encodeBallot(word) };
}

export const ME: Voter = { id: 'me', storageId: 's-me' };
export const YOU: Voter = { id: 'you', storageId: 's-you' };
export const SHE: Voter = { id: 'she', storageId: 's-she' };
export const CONFIG: VoterConfig = { epoch: 4, version: 1, voters: [ME, SHE, YOU] };
const RECORD: VoterRecord = {
  group: 'g',
  storageId: 's-me',
  epoch: 4,
  votedFor: null,
  config: CONFIG,
};

export function ask(epoch: number, patch: Partial<BallotMessage & { type: 'request-vote' }> = {}) {
  const candidate = { ...YOU, instance: 'you-1' };
  const [config, evidence, permit] = [CONFIG, '', null];
  const group = 'g';
  const isPreVote = false;
  return {
    type: 'request-vote',
    group,
    isPreVote,
    epoch,
    candidate,
    config,
    evidence,
    permit,
    ...patch,
  } as const;
}

export function vote(epoch: number, patch: Partial<BallotMessage & { type: 'vote' }> = {}) {
  return {
    type: 'vote',
    group: 'g',
    isPreVote: false,
    epoch,
    candidate: 'me-1',
    voter: YOU,
    denial: null,
    reached: epoch - 1,
    evidence: '',
    config: null,
    ...patch,
  } as const;
}

export function beat(epoch: number, patch: Partial<BallotMessage & { type: 'heartbeat' }> = {}) {
  return {
    type: 'heartbeat',
    group: 'g',
    epoch,
    leader: { ...YOU, instance: 'you-1' },
    round: 1,
    config: null,
    ...patch,
  } as const;
}

export function config(patch: Partial<VoterConfig>) {
  return {
    type: 'config',
    group: 'g',
    voter: YOU,
    config: { ...CONFIG, ...patch },
    isComplete: true,
    wantsAnswer: false,
  } as const;
}

/** Builds the acknowledgment that an up-to-date `you` sends for a heartbeat. */
export function ack(
  { epoch, round, config }: BallotMessage & { type: 'heartbeat' },
  patch: Partial<BallotMessage & { type: 'ack' }> = {},
) {
  const voter = YOU;
  return {
    type: 'ack',
    group: 'g',
    epoch,
    round,
    voter,
    // The leader rewrites the config in its own epoch and resends it until acknowledged.
    configEpoch: epoch,
    configVersion: config?.version ?? CONFIG.version,
    evidence: '',
    ...patch,
  } as const;
}
