import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isPlausibleEpoch, MAX_EPOCH } from '../../../../src/base/epoch.ts';
import { decode, encode } from '../../../../src/engines/mesh/machine/wire/message.ts';
import { MAX_MEMBERS } from '../../../../src/engines/mesh/machine/wire/record.ts';
import { claim, deliver, events, hello, leads, lone, paired, record, view } from './bench.ts';

describe('hostile bytes', () => {
  it('M11: malformed bytes are a violation, change nothing and keep the link', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 100 }), (bytes) => {
        const machine = paired();
        const before = view(machine);
        machine.input(210, (it) => it.receive('link', Uint8Array.of(9, ...bytes)));
        expect(view(machine)).toEqual(before);
        expect(events(machine.drain())).toMatchObject([{ type: 'violation', peer: 'link' }]);
        deliver(
          machine,
          'link',
          { type: 'records', records: [record({ id: 'x', instance: 'x' })] },
          220,
        );
        expect(machine.members).toHaveLength(3);
      }),
      { numRuns: 100 },
    );
  });

  it('M11: corrupted messages never throw', async () => {
    await fc.assert(
      fc.property(fc.nat(), fc.nat(255), fc.nat(4), (at, value, kind) => {
        const machine = paired();
        const self = record();
        const whole = [
          encode(hello()),
          encode({ type: 'records', records: [self, record({ id: 'z', instance: 'z' })] }),
          encode(claim(5)),
          encode({ type: 'records', records: [{ ...self, status: 'left' }] }),
          encode({ type: 'transfer', epoch: 1 }),
        ][kind] as Uint8Array;
        whole[at % whole.length] = value;
        machine.input(210, (it) => it.receive('link', whole));
        machine.advance(5000);
        machine.drain();
      }),
      { numRuns: 3000 },
    );
  });

  it('M11: ignores messages on unknown links or before a hello', () => {
    const machine = lone();
    machine.input(1, (it) => it.receive('nobody', encode(hello())));
    machine.input(2, (it) => it.linkUp('link'));
    deliver(machine, 'link', { type: 'records', records: [record()] }, 3);
    expect(machine.members).toHaveLength(1);
  });
});

describe('hostile claims', () => {
  it('E11: accepting an epoch does not depend on earlier epochs', () => {
    const wallNow = 1_800_000_000_000;
    const [inReach, outOfReach] = [1000 * wallNow, 1000 * wallNow + 1_000_000];
    for (const before of [[], [5], [inReach]]) {
      const machine = paired({ wallNow });
      let incarnation = 1;
      const receive = (epoch: number) => {
        deliver(machine, 'link', claim(epoch, ++incarnation), 210);
        return events(machine.drain()).filter(({ type }) => type === 'violation');
      };
      for (const epoch of before) expect(receive(epoch)).toEqual([]);
      expect(receive(outOfReach)).toMatchObject([{ rule: 'E11' }]);
      expect(receive(inReach)).toEqual([]);
      expect(machine.epoch).toBe(inReach);
    }
  });

  it('E11: the highest accepted epoch still has a valid successor', () => {
    const machine = paired({ wallNow: 1_800_000_000_000 });
    const forged = 1_800_000_000_000_000;
    deliver(machine, 'link', claim(forged), 210);
    const left = record({ status: 'left', incarnation: 2 });
    deliver(machine, 'link', { type: 'records', records: [left] }, 220);
    machine.advance(1000);
    expect(leads(machine, 1000)).toBe(true);
    const believer = paired({ wallNow: 1_800_000_000_000 });
    deliver(believer, 'link', claim(machine.epoch), 1000);
    expect(believer.epoch).toBe(forged + 1);
  });

  it('E11: rejects an implausible epoch from a node with a duplicate id', () => {
    const machine = paired();
    const double = record({ id: 'me', instance: 'me-2', claimed: 2 ** 53 - 1 });
    deliver(machine, 'link', { type: 'records', records: [double] }, 210);
    expect(events(machine.drain())).toMatchObject([{ type: 'violation', rule: 'E11' }]);
    expect(machine.epoch).toBeLessThan(10);
  });

  it('E11: an unset clock accepts timestamps as epochs, and a fast clock rejects MAX_EPOCH', () => {
    expect(isPlausibleEpoch(1_800_000_000_000, 0)).toBe(true);
    expect(isPlausibleEpoch(MAX_EPOCH, 1e15)).toBe(false);
    for (const none of [0, -1, 1.5, Number.NaN]) expect(isPlausibleEpoch(none, 1e12)).toBe(false);
  });

  it('E11: rejects an epoch above the limit even as the first claim', () => {
    const machine = paired();
    deliver(machine, 'link', claim(2 ** 53 - 1), 210);
    expect(events(machine.drain())).toMatchObject([{ type: 'violation', rule: 'E11' }]);
    expect(machine.epoch).toBeLessThan(10);
  });

  it('E11: rejects an epoch above the limit from an earlier instance of this node', () => {
    const machine = paired();
    const before = record({ id: 'me', instance: 'me-0', claimed: 2 ** 53 - 1 });
    deliver(machine, 'link', { type: 'records', records: [before] }, 210);
    expect(events(machine.drain())).toMatchObject([{ type: 'violation', rule: 'E11' }]);
    expect(machine.epoch).toBeLessThan(10);
  });

  it('E3: the leader refutes a claim forged in its name with a higher one', () => {
    const machine = paired();
    machine.input(210, (it) => it.discovery(0));
    machine.advance(400);
    const { epoch } = machine;
    expect(leads(machine, 400)).toBe(true);
    const forged = record({ id: 'me', instance: 'me-1', incarnation: 9, claimed: epoch + 3 });
    deliver(machine, 'link', { type: 'records', records: [forged] }, 410);
    expect(leads(machine, 410)).toBe(true);
    expect(machine.epoch).toBe(epoch + 4);
  });

  it('E4: honors a claim first seen in a leave message', () => {
    const machine = paired({ startedAt: 9000 });
    const left = record({ claimed: 5, incarnation: 2, status: 'left' });
    deliver(machine, 'link', { type: 'records', records: [left] }, 210);
    machine.advance(3500);
    expect(leads(machine, 3500)).toBe(true);
    expect(machine.epoch).toBe(6);
  });

  it('E4: replayed old claims are ignored', () => {
    const machine = paired({ startedAt: 9000 });
    deliver(machine, 'link', claim(7, 3), 210);
    deliver(machine, 'link', claim(3, 2), 500);
    expect(machine.epoch).toBe(7);
    deliver(machine, 'link', claim(3, 4), 500);
    expect(machine.epoch).toBe(7);
  });
});

describe('hostile records', () => {
  it('M11: caps the roster size', () => {
    const machine = paired();
    for (let i = 0; i < 20; i++) {
      const records = Array.from({ length: 200 }, (_, n) =>
        record({ id: `ghost-${i}-${n}`, instance: `ghost-${i}-${n}` }),
      );
      deliver(machine, 'link', { type: 'records', records }, 210 + i);
    }
    expect(machine.members.length).toBe(MAX_MEMBERS);
    expect(events(machine.drain()).some((e) => e.type === 'violation' && e.rule === 'M11')).toBe(
      true,
    );
  });

  it('M11: limits broadcast amplification with a full roster', () => {
    const machine = paired();
    for (let at = 0; at < MAX_MEMBERS; at += 200) {
      const records = Array.from({ length: 200 }, (_, n) =>
        record({ id: `ghost-${at + n}`, instance: `ghost-${at + n}` }),
      );
      deliver(machine, 'link', { type: 'records', records }, 210);
    }
    machine.drain();
    let sent = 0;
    for (let incarnation = 1; incarnation <= 100; incarnation++) {
      const dead = record({ id: 'me', instance: 'me-1', incarnation, status: 'dead' });
      deliver(machine, 'link', { type: 'records', records: [dead] }, 220);
      sent += machine.drain().filter(({ type }) => type === 'send').length;
    }
    expect(machine.members.find(({ id }) => id === 'me')?.incarnation).toBe(101);
    expect(sent).toBeLessThan(5 * MAX_MEMBERS);
  });

  it('M5: evicts fake members after the suspicion timeout', () => {
    const machine = paired();
    const ghost = record({ id: 'ghost', instance: 'ghost' });
    deliver(machine, 'link', { type: 'records', records: [ghost] }, 210);
    for (let now = 300; now < 60_000; now += 250) {
      machine.advance(now);
      for (const effect of machine.drain()) {
        // The peer answers every ping but never mentions the fake member again.
        if (effect.type === 'send' && effect.bytes[1] === 1) {
          const pong = Uint8Array.of(...effect.bytes, 0);
          pong[1] = 2;
          machine.input(now + 1, (it) => it.receive('link', pong));
        }
      }
    }
    expect(machine.members.map(({ id }) => id)).toEqual(['me', 'you']);
  });

  it('M3: rejects an implausible incarnation in its own record', () => {
    const machine = paired();
    const mine = record({ id: 'me', instance: 'me-1', incarnation: 2 ** 52 });
    deliver(machine, 'link', { type: 'records', records: [mine] }, 210);
    expect(events(machine.drain())).toMatchObject([{ type: 'violation', rule: 'E11' }]);
    expect(machine.members[0]?.incarnation).toBeLessThan(10);
  });

  it('M7: a leaving node refutes nothing, so no later record revives it', () => {
    const machine = paired();
    machine.input(205, (it) => it.leave());
    const last = machine.members[0]?.incarnation;
    const dead = record({ id: 'me', instance: 'me-1', incarnation: 100, status: 'dead' });
    deliver(machine, 'link', { type: 'records', records: [dead] }, 210);
    machine.input(220, (it) => it.setMeta('late'));
    expect(machine.members[0]?.incarnation).toBe(last);
  });

  it('M3: a node reported dead refutes it with a higher incarnation', () => {
    const machine = paired();
    const dead = record({ id: 'me', instance: 'me-1', incarnation: 100, status: 'dead' });
    deliver(machine, 'link', { type: 'records', records: [dead] }, 210);
    expect(machine.members[0]?.incarnation).toBe(101);
  });

  it('M7: only a member itself can announce its leave', () => {
    const machine = paired();
    const other = record({ id: 'x', instance: 'x' });
    deliver(machine, 'link', { type: 'records', records: [other] }, 210);
    const left = { ...other, incarnation: 5, status: 'left' } as const;
    deliver(machine, 'link', { type: 'records', records: [left] }, 220);
    expect(machine.members.map(({ id }) => id)).toContain('x');
  });

  it('M8: forwards a death report to a reachable member instead of applying it', () => {
    const machine = paired();
    deliver(machine, 'link', { type: 'records', records: [record({ status: 'dead' })] }, 210);
    expect(machine.members.map(({ id }) => id)).toContain('you');
    const sent = machine.drain().flatMap((e) => (e.type === 'send' ? [decode(e.bytes)] : []));
    expect(sent).toContainEqual({ type: 'records', records: [record({ status: 'dead' })] });
  });

  it("M2: answers a member's stale record with the stored one", () => {
    const machine = paired();
    deliver(machine, 'link', { type: 'records', records: [record({ incarnation: 50 })] }, 210);
    machine.drain();
    deliver(machine, 'link', { type: 'records', records: [record({ incarnation: 2 })] }, 220);
    const sent = machine.drain().flatMap((e) => (e.type === 'send' ? [decode(e.bytes)] : []));
    expect(sent).toEqual([{ type: 'records', records: [record({ incarnation: 50 })] }]);
  });

  it('M8: stores a tombstone for an unknown node without an event', () => {
    const machine = paired();
    const dead = record({ id: 'x', instance: 'x', incarnation: 4, status: 'dead' });
    deliver(machine, 'link', { type: 'records', records: [dead] }, 210);
    expect(events(machine.drain())).toEqual([]);
    deliver(machine, 'link', { type: 'records', records: [{ ...dead, status: 'alive' }] }, 220);
    expect(machine.members.map(({ id }) => id)).not.toContain('x');
  });

  it('M1: accepts any Unicode string as an id', () => {
    const machine = paired();
    for (const id of ['__proto__', 'constructor', '👩‍👩‍👧', 'ñ', 'a\u202Eb', ' ']) {
      deliver(machine, 'link', { type: 'records', records: [record({ id, instance: id })] }, 210);
      expect(machine.members.some((member) => member.id === id)).toBe(true);
    }
  });
});
