import { describe, expect, test } from 'vitest';
import type { VoteMessage } from '../../../../../../src/engines/mesh/machine/election/by-vote/ballot-message.ts';
import {
  createVoterState,
  receiveVote,
  startCampaign,
  stored,
} from '../../../../../../src/engines/mesh/machine/election/by-vote/voter-state.ts';

const voters = ['a', 'b', 'c'].map((id) => ({ id, storageId: `${id}-disk` }));

function candidate() {
  const config = { epoch: 0, version: 1, voters };
  const record = { group: 'g', storageId: 'a-disk', epoch: 0, votedFor: null, config };
  return stored(startCampaign(createVoterState('a', 'a-1', record), 0).voterState).voterState;
}

function vote(patch: Partial<VoteMessage>): VoteMessage {
  return {
    type: 'vote',
    group: 'g',
    isPreVote: false,
    epoch: 1,
    candidate: 'a-1',
    voter: { id: 'b', storageId: 'b-disk' },
    denial: null,
    reached: 1,
    evidence: '',
    config: null,
    ...patch,
  };
}

describe('vote counting', () => {
  test('Q3: a majority of votes wins', () => {
    expect(receiveVote(candidate(), vote({})).voterState.role).toBe('elect');
  });

  test('Q4: ignores a late pre-vote response', () => {
    expect(receiveVote(candidate(), vote({ isPreVote: true, reached: 0 })).voterState.role).toBe(
      'candidate',
    );
  });

  test('Q8: ignores votes with the wrong epoch, instance or storage id', () => {
    const others = [
      { epoch: 2 },
      { candidate: 'a-0' },
      { voter: { id: 'b', storageId: 'b-new-disk' } },
      { voter: { id: 'd', storageId: 'd-disk' } },
    ];
    for (const patch of others) {
      expect(receiveVote(candidate(), vote(patch)).voterState.role).toBe('candidate');
    }
  });

  test('Q8: counts a duplicate vote once', () => {
    const five = [...voters, { id: 'd', storageId: 'd-disk' }, { id: 'e', storageId: 'e-disk' }];
    const config = { epoch: 0, version: 1, voters: five };
    const record = { group: 'g', storageId: 'a-disk', epoch: 0, votedFor: null, config };
    const one = stored(
      startCampaign(createVoterState('a', 'a-1', record), 0).voterState,
    ).voterState;
    const twice = receiveVote(receiveVote(one, vote({})).voterState, vote({})).voterState;
    expect(twice.role).toBe('candidate');
  });
});
