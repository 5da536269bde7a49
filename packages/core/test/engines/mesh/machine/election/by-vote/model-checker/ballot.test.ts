import { describe, expect, it } from 'vitest';
import type { VoteMessage } from '../../../../../../../src/engines/mesh/machine/election/by-vote/ballot-message.ts';
import { Campaign } from '../../../../../../../src/engines/mesh/machine/election/by-vote/campaign.ts';
import type {
  Voter,
  VoterConfig,
} from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-config.ts';
import { blankRecord } from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-record.ts';
import {
  createVoterState,
  receiveConfig,
  receiveVote,
  refusalOf,
  startCampaign,
  stored,
  type VoterState,
} from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-state.ts';

describe('a config', () => {
  it('Q9: advances its receiver to its epoch, so the next campaign is higher', () => {
    const config = { epoch: 4, version: 2, voters: votersOf('abc') };
    const fresh = createVoterState('c', 'c-1', blankRecord('c1'));
    const taken = stored(receiveConfig(fresh, 'group', config).voterState).voterState;
    expect(taken.record).toMatchObject({ epoch: 4, votedFor: null, config });
    expect(startCampaign(taken, 0).voterState.record.epoch).toBe(5);
  });

  it('Q8, Q9: ends a term only if it comes from a higher epoch', () => {
    const leader = leaderOf('a');
    const config = (epoch: number) => ({ epoch, version: 2, voters: votersOf('ab') });
    expect(receiveConfig(leader, 'group', config(1)).voterState).toBe(leader);
    const { voterState, effects } = receiveConfig(leader, 'group', config(2));
    expect(voterState).toMatchObject({ role: 'follower', record: { epoch: 2, config: config(2) } });
    expect(effects.map(({ type }) => type)).toEqual(['follow', 'store']);
  });

  it('Q2: must list a candidate for its own vote to count', () => {
    const nonVoter = voterStateOf('b', configOf('a'));
    const { voterState, effects } = stored(startCampaign(nonVoter, 0).voterState);
    expect([voterState.role, voterState.grants, effects]).toEqual([
      'candidate',
      [],
      [{ type: 'solicit' }],
    ]);
  });

  // The scenario is from etcd's simple_safety.txt and zero.txt.
  it.each([
    ['two more', votersOf('abcde'), 'one-at-a-time'],
    ['one for another', votersOf('abd'), 'one-at-a-time'],
    ['two less', votersOf('a'), 'one-at-a-time'],
    ['all gone', [], 'never-empty'],
    ['the leader gone', votersOf('bc'), 'leader-stays'],
    [
      'the leader once more, with another storage',
      [...votersOf('abc'), { id: 'a', storageId: 'a2' }],
      'one-at-a-time',
    ],
    ['one more', votersOf('abcd'), null],
    ['one less', votersOf('ab'), null],
  ])('Q9: changes by one voter at a time: %s', (_, voters, refusal) => {
    const leader = leaderOf('abc');
    expect(refusalOf({ ...leader, holders: votersOf('ab') }, voters)).toBe(refusal);
    expect(refusalOf(leader, voters)).toBe(refusal ?? 'config-quorum');
  });
});

// One character per voter: yes, no or no response. The first yes is the candidate.
describe('a tally', () => {
  // The scenario is from etcd's TestLeaderElectionInOneRoundRPC and majority_vote.txt.
  it.each([
    ['y', 'won'],
    ['_y', 'open'],
    ['ny', 'lost'],
    ['yy', 'won'],
    ['yn_', 'open'],
    ['yy_', 'won'],
    ['yyn', 'won'],
    ['nyn', 'lost'],
    ['yyny___', 'open'],
    ['_yy_nyn', 'open'],
    ['yyny_ny', 'won'],
    ['yy_nynn', 'open'],
    ['yynynnn', 'lost'],
    // A single round of requests.
    ['y__', 'open'],
    ['ynn', 'lost'],
    ['yyyyy', 'won'],
    ['yyy__', 'won'],
    ['yy___', 'open'],
    ['ynn__', 'open'],
    ['ynnn_', 'lost'],
    ['yynnn', 'lost'],
  ] as const)('Q8: of %s is %s', (answers, tally) => {
    const voters = votersOf('abcdefg'.slice(0, answers.length));
    const self = voters[answers.indexOf('y')] as Voter;
    const config = { epoch: 0, version: 1, voters };
    let voterState = stored(startCampaign(voterStateOf(self.id, config), 0).voterState).voterState;
    const about = { isPreVote: false, epoch: 1, permit: null, evidence: '', group: 'group' };
    const campaign = new Campaign(
      { type: 'request-vote', ...about, config, candidate: voterState.self },
      0,
    );
    for (const [index, voter] of voters.entries()) {
      if (voter === self || answers[index] === '_') continue;
      const vote = voteOf(voter.id, voterState, answers[index] === 'y' ? null : 'voted');
      // Duplicates count once.
      for (const answer of [vote, vote]) campaign.count(answer);
      voterState = receiveVote(receiveVote(voterState, vote).voterState, vote).voterState;
    }
    expect(campaign.tally).toBe(tally);
    expect(voterState.role).toBe(tally === 'won' ? 'elect' : 'candidate');
  });
});

function leaderOf(ids: string): VoterState {
  const candidate = stored(
    startCampaign(voterStateOf(ids.charAt(0), configOf(ids)), 0).voterState,
  ).voterState;
  const others = [...ids].slice(1);
  const elect = others.reduce(
    (voterState, id) => receiveVote(voterState, voteOf(id, voterState)).voterState,
    candidate,
  );
  return stored(elect).voterState;
}

function voterStateOf(id: string, config: VoterConfig): VoterState {
  return createVoterState(id, `${id}-1`, { ...blankRecord(`${id}1`), group: 'group', config });
}

function voteOf(
  id: string,
  { self }: VoterState,
  denial: VoteMessage['denial'] = null,
): VoteMessage {
  return {
    type: 'vote',
    group: 'group',
    isPreVote: false,
    epoch: 1,
    candidate: self.instance,
    voter: { id, storageId: `${id}1` },
    denial,
    reached: 1,
    evidence: '',
    config: null,
  };
}

function configOf(ids: string): VoterConfig {
  return { epoch: 0, version: 1, voters: votersOf(ids) };
}

function votersOf(ids: string): Voter[] {
  return [...ids].map((id) => ({ id, storageId: `${id}1` }));
}
