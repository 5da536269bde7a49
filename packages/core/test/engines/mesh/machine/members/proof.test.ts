import { beforeEach, describe, expect, it } from 'vitest';
import type { Machine } from '../../../../../src/engines/mesh/machine/machine.ts';
import { decode } from '../../../../../src/engines/mesh/machine/wire/message.ts';
import type { MemberRecord } from '../../../../../src/engines/mesh/machine/wire/record.ts';
import { deliver, events, hello, lone, record } from '../bench.ts';

describe('a clean close', () => {
  let machine: Machine;
  const a = record({ id: 'a', instance: 'a-1', startedAt: 1 });
  const b = record({ id: 'b', instance: 'b-1', startedAt: 2 });

  /** Advances time while the peers in `answering` reply to every ping. */
  function pass(from: number, to: number, answering: readonly string[]): void {
    for (let now = from; now <= to; now += 50) {
      machine.advance(now);
      for (const effect of machine.drain()) {
        if (effect.type !== 'send' || !answering.includes(effect.peer)) continue;
        const message = decode(effect.bytes);
        if (message.type === 'ping')
          deliver(machine, effect.peer, { ...message, type: 'pong', claim: 0 }, now);
      }
    }
  }

  const ids = () => machine.members.map(({ id }) => id);

  beforeEach(() => {
    machine = lone();
    for (const self of [a, b]) {
      machine.input(0, (it) => it.linkUp(self.id));
      deliver(machine, self.id, hello({ self }), 10);
    }
    pass(50, 3000, ['a', 'b']);
    expect(ids()).toEqual(['a', 'b', 'me']);
    machine.input(3001, (it) => it.linkDown('a', 'closed'));
  });

  it('M17: is not proof of death, even when confirmed', () => {
    deliver(machine, 'b', { type: 'records', records: [{ ...a, status: 'dead' }] }, 3100);
    pass(3150, 10_000, ['b']);
    expect(ids()).toContain('a');
    expect(machine.members[0]?.status).toBe('suspect');
    pass(10_050, 30_000, ['b']);
    expect(ids()).toEqual(['b', 'me']);
  });

  it('M17: is a reconnect if a new link opens within a second', () => {
    deliver(machine, 'b', { type: 'records', records: [{ ...a, status: 'dead' }] }, 3100);
    machine.input(3500, (it) => it.linkUp('a again'));
    deliver(machine, 'a again', hello({ self: a }), 3510);
    pass(3550, 10_000, ['b', 'a again']);
    expect(ids()).toContain('a');
    expect(machine.members[0]?.status).toBe('alive');
  });

  it('M17: an away hint shortens an unconfirmed suspicion of the leader', () => {
    const silentFor = (witness: 'away' | 'present' | null): number => {
      const alone = lone();
      alone.input(0, (it) => it.linkUp('a'));
      deliver(alone, 'a', hello({ self: { ...a, claimed: 1 } }), 10);
      if (witness) alone.input(100, (it) => it.hint('a', witness));
      for (let now = 100; now < 60_000; now += 50) {
        alone.advance(now);
        for (const event of events(alone.drain())) {
          if (event.type === 'change' && event.leader === null) return now;
        }
      }
      return Number.NaN;
    };
    expect(silentFor('away')).toBeLessThan(silentFor(null) - 2000);
    expect(silentFor('present')).toBe(silentFor(null) + 5000);
  });
});

describe('a leader that the signaling server has lost', () => {
  const [a, b, c] = ['a', 'b', 'c'].map((id) => record({ id, instance: `${id}-1`, startedAt: 1 }));

  /** Returns the milliseconds until the leader changes. Peers in `silent` stop answering. */
  function untilLost(
    silent: readonly string[],
    away: readonly string[],
    asked?: (now: number) => void,
  ): number {
    const machine = lone({ startedAt: 5 });
    for (const self of [a, b, c] as MemberRecord[]) {
      machine.input(0, (it) => it.linkUp(self.id));
      deliver(machine, self.id, hello({ self: { ...self, claimed: Number(self === a) } }), 10);
    }
    for (let now = 50; now < 60_000; now += 50) {
      if (now === 3000) for (const id of away) machine.input(now, (it) => it.hint(id, 'away'));
      machine.advance(now);
      for (const effect of machine.drain()) {
        if (effect.type === 'change' && now > 3000) return now - 3000;
        if (effect.type !== 'send') continue;
        const message = decode(effect.bytes);
        if (message.type !== 'ping') continue;
        if (now >= 3000 && silent.includes(effect.peer)) asked?.(now);
        else deliver(machine, effect.peer, { ...message, type: 'pong', claim: 0 }, now);
      }
    }
    return Number.NaN;
  }

  it('M17: loses leadership after one second of silence, even in a new cluster', () => {
    expect(untilLost(['a'], ['a'])).toBeLessThan(1200);
    expect(untilLost(['a'], [])).toBeGreaterThan(2500);
  });

  it('M17: is pinged immediately and then every 250 ms', () => {
    const askedAt: number[] = [];
    untilLost(['a'], ['a'], (now) => askedAt.push(now));
    expect(askedAt.slice(0, 4)).toEqual([3000, 3250, 3500, 3750]);
  });

  it('M17: keeps leadership as long as it answers', () => {
    expect(untilLost([], ['a'])).toBeNaN();
  });

  it('M10: loses leadership just as fast when most members are lost too', () => {
    expect(untilLost(['a', 'b', 'c'], ['a', 'b', 'c'])).toBeLessThan(1200);
    expect(untilLost(['a', 'b', 'c'], [])).toBeGreaterThan(15_000);
  });
});
