import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeBallot } from '../../../../../../src/engines/mesh/machine/election/by-vote/ballot-codec.ts';
import { quorum } from '../../../../../../src/engines/mesh/quorum.ts';
import { votingOf } from '../../../../../../src/engines/mesh/voters.ts';
import { leads, lone, view } from '../../bench.ts';
import {
  ack,
  ask,
  beat,
  CONFIG,
  config,
  ME,
  PollingStation,
  SHE,
  vote,
  YOU,
} from './polling-station.ts';
import { ballots } from './voter-arbitraries.ts';

const MAX_EPOCH = 2 ** 53 - 2 ** 32;

/** A fixture for each role. */
const ROLES: readonly [string, () => PollingStation][] = [
  ['a voter', () => new PollingStation()],
  ['a bootstrapping voter', () => new PollingStation({ group: '', epoch: 0, config: null })],
  ['an observer', () => new PollingStation({ storageId: 'another' })],
  [
    'a leader',
    () => {
      const station = new PollingStation();
      station.win();
      return station;
    },
  ],
];

describe('hostile voting messages', () => {
  it('Q8: the fixture voter wins with one other vote', () => {
    const station = new PollingStation();
    expect(votingOf(station.machine).role).toBe('voter');
    station.win();
    expect(station.machine.epoch).toBe(5);
    expect(leads(station.machine, station.now)).toBe(true);
    expect(station.violations()).toEqual([]);
  });

  it.each(ROLES)('M11, Q8: %s never throws on any message', async (_, make) => {
    await fc.assert(
      fc.property(fc.array(ballots, { minLength: 1, maxLength: 6 }), (messages) => {
        const station = make();
        for (const message of messages) {
          station.hear(message);
          // Repeat it with the voter's own group so that it passes the group check.
          if ('group' in message) station.hear({ ...message, group: 'g' }, 'she');
          station.run(700);
        }
        station.run(5000);
      }),
      { numRuns: 150, seed: 4 },
    );
  });

  it.each(ROLES)(
    'M11, Q8: %s never throws on corrupted, truncated or random bytes',
    async (_, make) => {
      const whole = [ask(5), vote(5), beat(5), ack(beat(5))].map((message) =>
        encodeBallot(message),
      );
      await fc.assert(
        fc.property(fc.nat(3), fc.nat(), fc.nat(255), fc.uint8Array(), (kind, at, value, noise) => {
          const station = make();
          const bytes = Uint8Array.from(whole[kind] as Uint8Array);
          bytes[at % bytes.length] = value;
          station.hear(bytes);
          station.hear(bytes.slice(0, at % bytes.length));
          station.hear(noise);
          station.run(2000);
        }),
        { numRuns: 100, seed: 5 },
      );
    },
  );

  it('M11, Q1: arbitrary stored bytes are rejected, and are neither used nor overwritten', async () => {
    const { elect } = quorum({ voters: ['me'] });
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 1 }), (bytes) => {
        const machine = lone({ elect, hasStore: true });
        machine.input(0, (machine) => {
          expect(votingOf(machine).restore(bytes, 'fresh')).toMatch(/^Cannot load/);
        });
        expect(votingOf(machine).role).toBe('observer');
        expect(machine.drain().filter(({ type }) => type === 'store')).toEqual([]);
      }),
      { numRuns: 200, seed: 6 },
    );
  });

  it.each([
    ['a RequestVote with a forged sender', ask(9, { candidate: { ...SHE, instance: 'she-1' } })],
    ['a RequestVote for another instance', ask(9, { candidate: { ...YOU, instance: 'you-2' } })],
    ['a vote with a forged sender', vote(9, { voter: SHE })],
    ['a heartbeat with a forged sender', beat(9, { leader: { ...SHE, instance: 'she-1' } })],
    ['an ack with a forged sender', ack(beat(9), { voter: SHE })],
    ['a RequestVote from another group', ask(9, { group: 'other' })],
    ['a heartbeat from another group', beat(9, { group: 'other' })],
    ['a vote from another group', vote(9, { group: 'other' })],
    ['an implausible epoch', ask(2 ** 51)],
    ['a heartbeat at the maximum epoch', beat(MAX_EPOCH)],
    ['a voter at the maximum epoch', vote(5, { reached: MAX_EPOCH })],
    ['an ack at the maximum epoch', ack(beat(5), { epoch: MAX_EPOCH })],
    ['a config at the maximum epoch', config({ epoch: MAX_EPOCH })],
    [
      'a heartbeat with an implausible config',
      beat(5, { config: { ...CONFIG, epoch: MAX_EPOCH } }),
    ],
  ])('Q8, E11: %s is a violation and changes nothing', (_, message) => {
    const station = new PollingStation();
    const { writeCount } = station;
    const before = view(station.machine);
    station.replies('vote');
    station.hear(message);
    expect(station.violations()).toEqual(['Q8']);
    expect(station.said).toEqual([]);
    expect(station.writeCount).toBe(writeCount);
    expect(view(station.machine)).toEqual(before);
  });

  it('Q10: a permit from a non-leader is a violation', () => {
    const station = new PollingStation();
    station.hear({ type: 'transfer', epoch: 4 });
    expect(station.violations()).toEqual(['Q10']);
    expect(station.replies('request-vote')).toEqual([]);
  });

  it("Q10: a permit in a RequestVote binds only its issuer's followers", () => {
    const station = new PollingStation();
    station.hear(beat(5), 'you');
    station.replies('ack');
    const candidate = { ...SHE, instance: 'she-1' };
    for (const permit of [
      { epoch: 4, instance: 'you-1' },
      { epoch: 5, instance: 'she-1' },
      { epoch: 5, instance: 'me-1' },
      { epoch: 6, instance: 'you-1' },
    ]) {
      station.hear(ask(6, { candidate, permit }), 'she');
      expect(station.replies('vote')).toMatchObject([{ denial: 'sticky' }]);
    }
    station.hear(ask(6, { candidate, permit: { epoch: 5, instance: 'you-1' } }), 'she');
    expect(station.replies('vote')).toMatchObject([{ denial: null, reached: 6 }]);
  });
});

describe('votes', () => {
  it("Q8: a voter with fresh storage denies the vote and echoes the requester's group", () => {
    const station = new PollingStation({ group: '', epoch: 0, config: null });
    for (const isPreVote of [true, false]) {
      station.hear(ask(5, { isPreVote, config: { ...CONFIG, voters: [SHE, YOU] } }));
      expect(station.replies('vote')).toMatchObject([
        { isPreVote, group: 'g', denial: 'not-a-voter' },
      ]);
    }
  });

  it('Q3: one vote per epoch goes to the first requester, and repeats get the same answer', () => {
    const station = new PollingStation();
    station.hear(ask(5));
    station.hear(ask(5, { candidate: { ...SHE, instance: 'she-1' } }), 'she');
    station.hear(ask(5));
    expect(station.replies('vote').map(({ denial }) => denial)).toEqual([null, 'voted', null]);
  });

  it('Q1, Q3: after a restart, a stored vote is granted again only to the same candidate', () => {
    const votedFor = { ...YOU, instance: 'you-1' };
    const station = new PollingStation({ epoch: 5, votedFor });
    station.hear(ask(5, { candidate: { ...SHE, instance: 'she-1' } }), 'she');
    station.hear(ask(5));
    expect(station.replies('vote').map(({ denial }) => denial)).toEqual(['voted', null]);
  });

  it('Q2, Q3: a different instance or storage id counts as a different candidate', () => {
    const votedFor = { ...YOU, instance: 'you-0' };
    const station = new PollingStation({ epoch: 5, votedFor });
    station.hear(ask(5));
    const candidate = { id: 'you', storageId: 'new', instance: 'you-1' };
    station.hear(ask(6, { candidate }));
    expect(station.replies('vote').map(({ denial }) => denial)).toEqual(['voted', 'not-a-voter']);
  });

  it.each([
    ['a stale epoch', ask(3), 'epoch'],
    ['an older config', ask(5, { config: { ...CONFIG, epoch: 3, version: 9 } }), 'config'],
    [
      'a config without this voter',
      ask(5, { config: { ...CONFIG, voters: [SHE, YOU] } }),
      'not-a-voter',
    ],
    [
      'a config without the candidate',
      ask(5, { config: { ...CONFIG, voters: [ME, SHE] } }),
      'not-a-voter',
    ],
  ])('Q3: a vote is denied for %s', (_, message, denial) => {
    const station = new PollingStation();
    station.hear(message);
    expect(station.replies('vote')).toMatchObject([{ denial }]);
  });

  it('Q9: a voter grants its vote to a candidate with a newer config and adopts that config', () => {
    const station = new PollingStation();
    const config = { epoch: 4, version: 2, voters: [ME, YOU] };
    station.hear(ask(5, { config }));
    expect(station.replies('vote')).toMatchObject([{ denial: null }]);
    expect(votingOf(station.machine).config).toEqual(config);
  });

  it('Q4: a pre-vote writes nothing and does not commit the vote', () => {
    const station = new PollingStation();
    const { writeCount } = station;
    for (const epoch of [5, 6, 7]) station.hear(ask(epoch, { isPreVote: true }));
    expect(station.replies('vote')).toMatchObject([
      { denial: null, reached: 4 },
      { denial: null, reached: 4 },
      { denial: null, reached: 4 },
    ]);
    expect(station.writeCount).toBe(writeCount);
    station.hear(ask(5, { candidate: { ...SHE, instance: 'she-1' } }), 'she');
    expect(station.replies('vote')).toMatchObject([{ denial: null }]);
  });

  it('Q8: replies count once per voter and storage, and only for the current request', () => {
    const five = ['me', 'she', 'yan', 'you', 'zoe'];
    const voters = five.map((id) => ({ id, storageId: `s-${id}` }));
    const config = { ...CONFIG, voters };
    const station = new PollingStation({ config }, { voters: five, preVote: false });
    expect(station.until('request-vote').epoch).toBe(5);
    // Three of five votes are needed. The candidate and `you` make two, despite the repeats.
    for (const patch of [
      {},
      {},
      { voter: { id: 'you', storageId: 'another' } },
      { isPreVote: true, voter: YOU },
    ]) {
      station.hear(vote(5, patch));
    }
    station.hear(vote(4, { voter: { id: 'she', storageId: 's-she' }, reached: 4 }), 'she');
    station.hear(vote(5, { voter: SHE, candidate: 'me-0' }), 'she');
    station.run(100);
    expect(station.replies('heartbeat')).toEqual([]);
    station.hear(vote(5, { voter: SHE }), 'she');
    station.run(1);
    expect(station.replies('heartbeat').length).toBeGreaterThan(0);
  });

  it('Q1, Q8: a candidate stores its own vote before requesting others', () => {
    const station = new PollingStation({}, { preVote: false });
    const { writeCount } = station;
    const { epoch } = station.until('request-vote');
    expect(station.writeCount).toBe(writeCount + 1);
    station.hear(ask(epoch));
    expect(station.replies('vote')).toMatchObject([{ denial: 'voted' }]);
  });

  it('Q11: the term ignores incomparable evidence and gets the newest of the rest', () => {
    const station = new PollingStation({}, { evidence: () => 3 });
    station.win('{"at":9}');
    expect(votingOf(station.machine).evidence).toBe(3);
    expect(leads(station.machine, station.now)).toBe(true);
  });

  it('M11, Q3: evidence that is not JSON is malformed', () => {
    const station = new PollingStation();
    station.hear(ask(5, { evidence: '{"at' }));
    expect(station.violations()).toEqual(['M11']);
    expect(station.replies('vote')).toEqual([]);
  });
});

describe('higher epochs', () => {
  const leader = () => {
    const station = new PollingStation();
    station.win();
    station.events.length = 0;
    return station;
  };

  // The scenario is from etcd's TestAllServerStepdown.
  it.each([
    ['an ack', ack(beat(5), { epoch: 6 })],
    ['a heartbeat', beat(6)],
    ['a vote', vote(5, { reached: 6, denial: 'epoch' })],
  ])('Q8: %s with a higher epoch ends the term immediately', (_, message) => {
    const station = leader();
    station.hear(message);
    expect(station.events).toContainEqual({ type: 'termend', epoch: 5, reason: 'higher-epoch' });
    expect(leads(station.machine, station.now)).toBe(false);
  });

  it('Q8: a higher-epoch heartbeat also ends a campaign', () => {
    const station = new PollingStation({}, { preVote: false });
    expect(station.until('request-vote').epoch).toBe(5);
    station.hear(beat(6));
    station.hear(vote(5));
    station.run(100);
    expect(station.replies('heartbeat')).toEqual([]);
    expect(leads(station.machine, station.now)).toBe(false);
  });

  it('Q4, Q8: a higher-epoch RequestVote does not depose a leader with followers', () => {
    const station = leader();
    station.hear(ask(9, { config: { ...CONFIG, epoch: 5 } }));
    expect(station.replies('vote')).toMatchObject([{ denial: 'sticky', reached: 5 }]);
    expect(leads(station.machine, station.now)).toBe(true);
  });

  it('Q8: a voter adopts the epoch of a request that it denies for a reason other than stickiness', () => {
    const station = new PollingStation({}, { evidence: () => 5 });
    station.hear(ask(7, { evidence: '2' }));
    expect(station.replies('vote')).toMatchObject([{ denial: 'evidence', reached: 7 }]);
  });

  it.each([{ epoch: MAX_EPOCH }, { config: { ...CONFIG, epoch: MAX_EPOCH } }])(
    'E11, Q1: a record with an implausible epoch is ignored and reported',
    (stored) => {
      const station = new PollingStation(stored);
      expect(station.problem).toMatch(/implausibly high/);
      expect(votingOf(station.machine).role).toBe('observer');
      expect(station.writeCount).toBe(0);
    },
  );
});
