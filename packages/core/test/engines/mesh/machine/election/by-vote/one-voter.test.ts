import { describe, expect, it } from 'vitest';
import { asMessage } from '../../../../../../src/engines/mesh/machine/wire/message.ts';
import type { MemberRecord } from '../../../../../../src/engines/mesh/machine/wire/record.ts';
import { votingOf } from '../../../../../../src/engines/mesh/voters.ts';
import { claim, deliver, record } from '../../bench.ts';
import { ack, ask, beat, CONFIG, PollingStation, SHE, vote } from './polling-station.ts';

/** Returns a voter that won epoch 5 with the vote of `you`. */
function leader(): PollingStation {
  const station = new PollingStation();
  station.win();
  station.replies('heartbeat');
  return station;
}

const leads = ({ machine, now }: PollingStation) => machine.validUntil(now) > 0;

const LEAVE = asMessage(record({ status: 'left', incarnation: 2 }));

function hint({ machine, now }: PollingStation, kind: 'away' | 'gone'): void {
  machine.input(now, () => machine.hint('you', kind));
}

describe('a campaigning voter', () => {
  it('Q4: incoming vote requests do not postpone its campaign', () => {
    const station = new PollingStation();
    for (let count = 0; count < 8; count += 1) {
      station.hear(ask(5 + count, { isPreVote: true }));
      station.run(50);
    }
    expect(station.replies('request-vote')).not.toEqual([]);
  });

  it('Q4c: a pre-vote that it wins after voting for a rival starts no campaign', () => {
    const station = new PollingStation();
    const { epoch } = station.until('request-vote');
    station.hear(ask(epoch));
    station.hear(vote(epoch, { isPreVote: true, voter: SHE }), 'she');
    expect(station.replies('request-vote')).toEqual([]);
  });

  it('Q5: it backs off until it hears from a leader', () => {
    const station = new PollingStation();
    station.isOpposed = true;
    const asked = (ms: number) => {
      station.said.length = 0;
      station.run(ms);
      return station.replies('request-vote').length;
    };
    const early = asked(30_000);
    station.run(600_000);
    const late = asked(30_000);
    expect(late).toBeGreaterThan(0);
    expect(late).toBeLessThan(early / 2);
    station.hear(beat(5));
    expect(asked(3500)).toBe(0);
    expect(asked(300)).toBeGreaterThan(0);
  });

  it('Q5, M17: it waits only for the sticky window when signaling reports the leader away', () => {
    const station = new PollingStation();
    station.hear(beat(5));
    deliver(station.machine, 'you', claim(5), station.now);
    const heardAt = station.now;
    station.silent = 'you';
    station.machine.input(heardAt, (machine) => machine.hint('you', 'away'));
    station.until('request-vote');
    expect(station.now - heardAt).toBeGreaterThanOrEqual(3000);
    expect(station.now - heardAt).toBeLessThanOrEqual(3300);
  });

  it('Q5c: a vote restarts its election timeout', () => {
    const station = new PollingStation();
    station.hear(beat(5));
    deliver(station.machine, 'you', claim(5), station.now);

    // In a transfer, the leader's step-down follows the request of its target.
    const permit = { epoch: 5, instance: 'you-1' };
    station.hear(ask(6, { candidate: { ...SHE, instance: 'she-1' }, permit }), 'she');
    const stepDown = asMessage(record({ claimed: 5, yielded: 5, incarnation: 3 }));
    deliver(station.machine, 'you', stepDown, station.now);

    const votedAt = station.now;
    station.until('request-vote');
    expect(station.now - votedAt).toBeGreaterThanOrEqual(3500);
    expect(station.now - votedAt).toBeLessThanOrEqual(3800);
  });

  it.each([
    ['leaves', (station: PollingStation) => deliver(station.machine, 'you', LEAVE, station.now), 0],
    ['is gone', (station: PollingStation) => hint(station, 'gone'), 0],
    ['is lost by signaling', (station: PollingStation) => hint(station, 'away'), 1000],
  ])('Q5c: it campaigns promptly if the candidate that it voted for %s', (_, end, waitMs) => {
    const station = new PollingStation();
    station.hear(ask(5));
    station.silent = 'you';
    end(station);

    const endedAt = station.now;
    station.until('request-vote');
    expect(station.now - endedAt).toBeLessThanOrEqual(waitMs + 300);
  });

  it('Q5c, Q6e: repeating its vote for the loser does not end its promise to the winner', () => {
    const station = new PollingStation();
    const candidate = { ...SHE, instance: 'she-1' };
    station.hear(ask(5, { candidate }), 'she');
    station.hear(beat(5));
    for (const epoch of [5, 6]) station.hear(ask(epoch, { candidate }), 'she');
    expect(station.replies('vote').at(-1)?.denial).toBe('sticky');
  });

  it("Q5c, Q6e: repeating its vote after the winner's heartbeat does not end its promise", () => {
    const station = new PollingStation({}, { preVote: false });
    for (const message of [ask(5), beat(5), ask(5)]) station.hear(message);
    station.hear(ask(6, { candidate: { ...SHE, instance: 'she-1' } }), 'she');
    expect(station.replies('vote').map(({ denial }) => denial)).toEqual([null, null, 'sticky']);
  });

  it('Q5c, Q6c: repeating a stored vote does not end its silence after a clock jump', () => {
    const candidate = { ...SHE, instance: 'she-1' };
    const station = new PollingStation({ epoch: 5, votedFor: candidate });
    station.machine.input(station.now, (machine) => machine.lifecycle('resume'));
    station.hear(ask(5, { candidate }), 'she');
    station.hear(ask(6));
    expect(station.replies('vote').map(({ denial }) => denial)).toEqual([null, 'silent']);
  });

  it('Q5: a heartbeat ends its campaign and makes it a follower', () => {
    const station = new PollingStation();
    const { epoch } = station.until('request-vote');
    station.hear(beat(4));
    station.hear(vote(epoch, { isPreVote: true }));
    station.run(1000);
    expect(station.replies('request-vote')).toEqual([]);
  });
});

describe('a follower', () => {
  it('Q10c: after a restart, it accepts an offer once it has had a heartbeat, without a violation', () => {
    const station = new PollingStation();
    deliver(station.machine, 'you', claim(4), station.now);
    station.hear({ type: 'transfer', epoch: 4 });
    expect(station.violations()).toEqual([]);

    station.hear(beat(4));
    station.hear({ type: 'transfer', epoch: 4 });
    expect(station.replies('request-vote')[0]?.permit).toEqual({ epoch: 4, instance: 'you-1' });
  });

  it('Q10d: it ignores an offer once it knows that the same leader has a later term', () => {
    const station = new PollingStation();
    station.hear(beat(5));
    deliver(station.machine, 'you', claim(6), station.now);
    station.hear({ type: 'transfer', epoch: 5 });
    expect(station.replies('request-vote')).toEqual([]);
  });

  it('Q4: it votes only for its current leader during the sticky window', () => {
    const station = new PollingStation();
    station.hear(beat(5));
    station.replies('ack');
    const candidate = { ...SHE, instance: 'she-1' };
    const denials = (epoch: number) => {
      station.hear(ask(epoch, { candidate }), 'she');
      station.hear(ask(epoch, { isPreVote: true }));
      return station.replies('vote').map(({ denial }) => denial);
    };
    expect(denials(6)).toEqual(['sticky', null]);
    station.run(2999);
    expect(denials(6)).toEqual(['sticky', null]);
    station.run(1);
    expect(denials(6)).toEqual([null, 'voted']);
  });
});

describe('a follower whose leader of epoch 5 has won epoch 6', () => {
  /** The heartbeat of epoch 6 has arrived, but its claim has not. */
  function follower(): PollingStation {
    const station = new PollingStation();
    station.hear(beat(5));
    deliver(station.machine, 'you', claim(5), station.now);
    station.hear(beat(6));
    station.replies('ack');
    return station;
  }

  function hearRecord(station: PollingStation, patch: Partial<MemberRecord>): void {
    const message = asMessage(record({ claimed: 5, incarnation: 3, ...patch }));
    deliver(station.machine, 'you', message, station.now);
  }

  function denialOfRival(station: PollingStation) {
    station.hear(ask(7, { candidate: { ...SHE, instance: 'she-1' } }), 'she');
    return station.replies('vote')[0]?.denial;
  }

  it.each([
    ['a step-down from epoch 5', 'sticky', { yielded: 5 }],
    ['a step-down from epoch 6', null, { yielded: 6 }],
    ['a leave', null, { yielded: 5, status: 'left' }],
  ] as const)('Q6e: after %s, its denial of a rival is %s', (_, denial, patch) => {
    const station = follower();
    hearRecord(station, patch);
    expect(denialOfRival(station)).toBe(denial);
  });

  it('Q6e: it keeps its promise if the old step-down arrives while its store fails', () => {
    const station = follower();
    const { machine, now } = station;

    machine.input(now, () => votingOf(machine).storageFailed());
    hearRecord(station, { yielded: 5 });
    machine.input(now, () => votingOf(machine).stored(station.writeCount + 1));
    expect(denialOfRival(station)).toBe('sticky');
  });
});

describe('a leader', () => {
  it('Q5d: the backoff from before its term does not delay its next campaign', () => {
    const station = new PollingStation({}, { maxBackoffMs: 4000 });
    station.run(60_000);
    station.replies('request-vote');
    station.win();

    // The lease runs out, and then the election timeout.
    station.run(2400 + 3800 + 800);
    expect(station.replies('request-vote')).not.toEqual([]);
  });

  it('Q3c: a denial from before its term does not make it a last resort afterward', () => {
    const station = new PollingStation({}, { evidence: () => 1 });
    station.hear(ask(5, { isPreVote: true, evidence: '0' }));
    station.win('1');

    station.machine.input(station.now, ({ election }) => election.setIneligible('unwilling', true));
    station.run(10_000);
    expect(station.replies('request-vote')).toEqual([]);
  });

  it('Q4: it denies all vote requests while its lease may be valid', () => {
    const station = leader();
    const config = { ...CONFIG, epoch: 5 };
    for (const isPreVote of [true, false]) station.hear(ask(6, { config, isPreVote }));
    expect(station.replies('vote').map(({ denial }) => denial)).toEqual(['sticky', 'sticky']);
    expect(leads(station)).toBe(true);
  });

  it('Q6: its lease expires relative to when the last acknowledged heartbeat was sent', () => {
    const station = leader();
    const { now } = station;
    station.run(2399);
    expect(leads(station)).toBe(true);
    station.run(1);
    expect(station.now).toBe(now + 2400);
    expect(leads(station)).toBe(false);
    expect(station.events).toContainEqual({ type: 'termend', epoch: 5, reason: 'quorum-lost' });
  });

  it('Q6: an acknowledgment for another round, epoch or config does not renew the lease', () => {
    const station = leader();
    station.run(1000);
    const sent = station.replies('heartbeat').at(-1);
    if (!sent) throw new Error('no beat');
    station.hear(ack({ ...sent, round: sent.round + 1 }));
    station.hear(ack(sent, { epoch: 4 }));
    station.hear(ack(sent, { configVersion: CONFIG.version + 1 }));
    station.hear(ack(sent, { voter: { id: 'you', storageId: 'another' } }));
    station.run(1400);
    expect(leads(station)).toBe(false);
  });

  it('Q6f: the answer to a late heartbeat of its previous term does not renew the lease', () => {
    const station = leader();
    station.run(1000);
    const { round } = station.until('heartbeat');

    const voter = new PollingStation({ epoch: 5, config: { ...CONFIG, epoch: 5 } });
    voter.hear(beat(4, { round }));
    station.hear({ ...voter.until('ack'), voter: SHE }, 'she');

    station.run(1400);
    expect(leads(station)).toBe(false);
  });

  it('Q6, Q9: after a voter change, the lease requires an acknowledgment of the new config', () => {
    const station = leader();
    expect(leads(station)).toBe(true);
    const refusals: unknown[] = [];
    station.machine.input(station.now, (machine) => {
      votingOf(machine).changeVoters({ kind: 'remove', id: 'she' }, (refusal) =>
        refusals.push(refusal),
      );
    });
    station.run(1);
    expect(votingOf(station.machine).config?.voters.map(({ id }) => id)).toEqual(['me', 'you']);
    const sent = station.until('heartbeat');
    expect(leads(station)).toBe(false);
    station.hear(ack(sent));
    expect(leads(station)).toBe(true);
    expect(refusals).toEqual([null]);
  });

  it('Q10: it stops leading after issuing a permit, despite later acknowledgments', () => {
    const station = leader();
    station.machine.input(station.now, ({ election }) => {
      expect(election.transfer('you')).toBe(true);
    });
    expect(station.until('transfer').epoch).toBe(5);
    expect(leads(station)).toBe(false);
    for (let count = 0; count < 4; count += 1) {
      station.run(600);
      for (const sent of station.replies('heartbeat')) station.hear(ack(sent));
      expect(leads(station)).toBe(false);
    }
    // It votes only for the transfer target.
    const config = { ...CONFIG, epoch: 5 };
    const permit = { epoch: 5, instance: 'me-1' };
    const candidate = { ...SHE, instance: 'she-1' };
    station.said.length = 0;
    station.hear(ask(6, { config, permit, candidate }), 'she');
    station.hear(ask(6, { config, permit }));
    expect(station.replies('vote').map(({ denial }) => denial)).toEqual(['sticky', null]);
    expect(station.events).toContainEqual({ type: 'termend', epoch: 5, reason: 'transferred' });
  });
});

describe('candidates', () => {
  it('Q6: a candidate that has left holds no lease', () => {
    const [station, epoch] = standing();
    station.machine.input(station.now, (it) => it.leave());
    elect(station, epoch);
    station.run(1100);
    expect(station.machine.state).toBe('left');
    expect(station.machine.validUntil(station.now)).toBe(0);
  });

  it('M7: a candidate that is leaving does not start a term', () => {
    const [station, epoch] = standing();
    station.machine.input(station.now, (it) => it.leave());
    elect(station, epoch);
    station.run(1100);
    expect(station.events.filter(({ type }) => type.startsWith('term'))).toEqual([]);
  });

  it('E13: a candidate can win and resign despite a claim forged in its name', () => {
    const [station, epoch] = standing();
    const forged = record({ id: 'me', instance: 'me-1', claimed: epoch });
    deliver(station.machine, 'she', asMessage(forged), station.now);
    elect(station, epoch);
    expect(station.machine.leader?.id).toBe('me');
    station.machine.input(station.now, (it) => it.election.resign());
    expect(station.machine.validUntil(station.now)).toBe(0);
  });
});

/** Returns a voter that has sent RequestVote, and its epoch. */
function standing(): [PollingStation, number] {
  const station = new PollingStation();
  station.hear({ ...vote(station.until('request-vote').epoch), isPreVote: true });
  return [station, station.until('request-vote').epoch];
}

/** Grants the vote and acknowledges the first heartbeat, if any. */
function elect(station: PollingStation, epoch: number): void {
  station.hear(vote(epoch));
  for (const beat of station.replies('heartbeat')) station.hear(ack(beat));
}
