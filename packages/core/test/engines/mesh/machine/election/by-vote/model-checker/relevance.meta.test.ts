import { expect, it } from 'vitest';
import { compareConfigs } from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-config.ts';
import { SAFETY_RULES } from '../../../../../../../src/engines/mesh/machine/election/by-vote/voter-state.ts';
import { type ModelVoter, outcomeOf } from './model-voter.ts';
import type { Packet } from './packet.ts';
import { search } from './search.ts';
import { World } from './world.ts';

// Verifies that pruning irrelevant packets is sound.

it('Q8, Q9: a pruned packet can never affect a voter', { timeout: 120_000 }, () => {
  const world = new World({ epochs: 2, versions: 2 });
  search(world);
  const { catalogue } = world;
  const [stateCount, packetCount] = [catalogue.states.size, catalogue.packets.size];
  const missed: (readonly [Packet, ModelVoter])[] = [];
  let idleCount = 0;
  for (let state = 0; state < stateCount; state += 1) {
    const later = successorsOf(world, state, packetCount);
    for (let packet = 0; packet < packetCount; packet += 1) {
      if (catalogue.relevance(state)[packet] === 1) continue;
      const pair = [catalogue.packets.value(packet), catalogue.states.value(state)] as const;
      if (!canCome(...pair)) continue;
      idleCount += 1;
      const isPermanent = later.every((next) => catalogue.relevance(next)[packet] === 0);
      if (!isIdle(...pair) || !isPermanent) missed.push(pair);
    }
  }
  expect(missed.slice(0, 3)).toEqual([]);
  expect(idleCount).toBeGreaterThan(10_000);
});

/** Returns every state that a voter can reach in one step. */
function successorsOf({ catalogue }: World, state: number, packetCount: number): number[] {
  const moves = [...catalogue.ownMoves(state)];
  for (let packet = 0; packet < packetCount; packet += 1) {
    moves.push(...catalogue.receiveMoves(state, packet));
  }
  return moves.map((move) => move.state);
}

/** Whether receiving the packet leaves the voter unchanged and grants no vote. */
function isIdle(packet: Packet, state: ModelVoter): boolean {
  return [true, false].every((isRecent) => {
    const outcome = outcomeOf(state, { type: 'receive', packet, isRecent }, SAFETY_RULES);
    const votes = outcome.sent.filter(
      (sent) => sent.type === 'reply' && sent.message.type === 'vote',
    );
    return votes.length === 0 && JSON.stringify(outcome.state) === JSON.stringify(state);
  });
}

/** A reply can only reach the requester, and only after it reached the reply's epoch and config. */
function canCome(packet: Packet, { voterState }: ModelVoter): boolean {
  const { epoch, config } = voterState.record;
  if (packet.type !== 'reply') return true;
  const { to, message } = packet;
  if (to !== voterState.self.instance || message.epoch > epoch) return false;
  if (message.type === 'vote') return true;
  const held = { epoch: message.configEpoch, version: message.configVersion };
  return config !== null && compareConfigs(config, held) >= 0;
}
