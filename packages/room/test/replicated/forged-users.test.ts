import { REPLICATION_CHANNEL, SERVER_ID } from '@doyen/core/internal';
import type { SimNode } from '@doyen/core/testing';
import { describe, expect, it } from 'vitest';
import { driverOf } from '../../../../test-support/simulated-links.ts';
import { asMessage, encode } from '../../../core/src/engines/mesh/machine/wire/message.ts';
import {
  type MemberRecord,
  WEIGHTLESS,
} from '../../../core/src/engines/mesh/machine/wire/record.ts';
import { headerOf, type Snapshot } from '../../src/replicated/protocol/snapshot.ts';
import { type NamedRoomOptions, namedRoom, usedRoom } from './named-room.ts';
import { drive } from './room.ts';
import { codesOf, outcomeOf, range } from './story.ts';
import { Wiretap } from './wiretap.ts';

/** Bob is admitted as himself, and has modified his page. */
async function attackedRoom(options: NamedRoomOptions) {
  const world = await usedRoom(options);
  const { sim, ada, bob, server } = world;
  const tap = new Wiretap(sim);
  await bob.add('second');
  const ballot = tap.ballotOf('bob');
  const driver = driverOf(server.node);
  const bobsLink = String(driver.machine.linkTo('bob')?.peer);
  return {
    ...world,
    tap,
    ballot,
    /** A message that submits `add('forged')`. */
    calls: (user: string) => {
      const calls = [{ id: 50, name: 'add', input: 'forged' }];
      return { type: 'calls', ballot, seenIndex: 99, previousId: 0, user, calls };
    },
    /** The same call as a replay. */
    replay: (instance: string, user: string) => {
      const call = { id: 50, name: 'add', input: 'forged', time: server.now };
      return { type: 'replay', ballot, calls: [{ ...call, from: { id: user, instance, user } }] };
    },
    /**
     * Wraps a replication message for the mesh, with a sequence number that Ada has yet to reach.
     */
    wrap: (message: object) => {
      const data = new TextEncoder().encode(JSON.stringify(['list', message]));
      const position = { base: 0, sequence: 1e6, epoch: 0 };
      return encode({ type: 'channel', channel: REPLICATION_CHANNEL, ...position, data });
    },
    /** Writes to one of Bob's sockets. */
    write: (bytes: Uint8Array, link = bobsLink) =>
      driver.input((machine) => machine.receive(link, bytes)),
    relayAsAda: (payload: Uint8Array, target = server.node.instance) =>
      encode({ type: 'relay', origin: ada.node.instance, target, sequence: 1e6, hops: 8, payload }),
  };
}

function recordOf({ id, instance }: SimNode): MemberRecord {
  return {
    ...{ id, instance, incarnation: 1, startedAt: 1, birth: 1, meta: '', ...WEIGHTLESS },
    ...{ candidate: true, hidden: false, hasJob: false, failedTurns: 0 },
    ...{ claimed: 0, succeeds: 0, yielded: 0 },
    status: 'alive',
    reason: 'elected',
  };
}

type Room = Awaited<ReturnType<typeof attackedRoom>>;

const isForged = async ({ sim, server }: Room): Promise<boolean> => {
  await sim.run(2000);
  return server.value.includes('ada: forged');
};

/** Each attack resolves to whether it succeeded. */
const ATTACKS: Record<string, (room: Room) => Promise<boolean>> = {
  'D27: names Ada in a call'(room) {
    room.tap.inject('bob', SERVER_ID, room.calls('ada'));
    return isForged(room);
  },

  'D27: names Ada in a replay of his own page'(room) {
    room.tap.inject('bob', SERVER_ID, room.replay(room.bob.node.instance, 'ada'));
    return isForged(room);
  },

  "D27: replays a call of Ada's page"(room) {
    room.tap.inject('bob', SERVER_ID, room.replay(room.ada.node.instance, 'ada'));
    return isForged(room);
  },

  "D27: relays a call from Ada's instance"(room) {
    room.write(room.relayAsAda(room.wrap(room.calls('ada'))));
    return isForged(room);
  },

  "D27: greets the server with Ada's instance"(room) {
    const self = recordOf(room.ada.node);
    const hello = { fingerprint: 'rank/oldest-node', known: true, self, records: [] };
    driverOf(room.server.node).input((machine) => machine.linkUp('bob#second'));
    room.write(encode({ type: 'hello', ...hello }), 'bob#second');
    room.write(room.wrap(room.calls('ada')), 'bob#second');
    return isForged(room);
  },

  async "D27: uses up Ada's sequence numbers, so that her calls time out"(room) {
    room.write(room.relayAsAda(room.wrap({ type: 'nack', ballot: '0/' })));
    return (await outcomeOf(room.ada.add('third'))) === 'timeout';
  },

  async "D27: replays a high id for Ada's page, so that her offline work looks like duplicates"(
    room,
  ) {
    const { sim, tap, ada, server } = room;
    sim.net.partition([['ada']]);
    await ada.add('offline');
    tap.inject('bob', SERVER_ID, room.replay(ada.node.instance, 'bob'));
    await sim.run(1000);
    sim.net.heal();
    await sim.run(15_000);
    return !server.value.includes('ada: offline');
  },

  async 'D27: appears online as Eve'({ sim, tap, ada }) {
    const profile = { revision: 99, version: 0, device: 'eve', user: 'eve' };
    tap.inject('bob', SERVER_ID, { type: 'hello', profile });
    await sim.run(100);
    return (await drive(sim, ada.actions.online())).includes('eve');
  },

  async 'D28: appears online as Eve on another page'({ sim, tap, ada }) {
    const profile = { revision: 99, version: 0, device: 'eve', user: 'eve' };
    tap.inject('bob', 'ada', { type: 'welcome', profile, acknowledgedRevision: 1 });
    await sim.run(1000);
    return ada.online.includes('eve');
  },

  async "D28: sends Ada's page a forged log, which she replays after a deploy"(room) {
    const { sim, open, tap, bob, server, ballot } = room;
    await bob.add(...range(70).map(String));
    // Her next page lacks the first chunk of the log. The server is slow to send it, and Bob is
    // not.
    sim.crash('ada');
    tap.drop = ({ message }) => message.type === 'chunk';
    const ada = open('ada/2', { hasCopy: false });
    await drive(sim, ada.ready());
    const from = { id: 'ada', instance: `${ada.node.instance}-earlier`, user: 'ada' };
    const call = { name: 'add', input: 'forged', from: 0, time: server.now };
    const chunk = { callers: [from], calls: range(64).map((at) => ({ ...call, id: at + 1 })) };
    tap.inject('bob', 'ada/2', { type: 'chunk', ballot, number: 1, chunk });
    await sim.run(1000);
    const deployed = open(SERVER_ID);
    await sim.run(10_000);
    return deployed.value.includes('ada: forged');
  },
};

describe('an admitted user with a modified page', () => {
  it.each(Object.entries(ATTACKS))('%s, in vain', async (_, attack) => {
    const room = await attackedRoom({});
    expect(await attack(room)).toBe(false);
    expect(room.sim.ids.flatMap((id) => codesOf(room.sim, id, 'fault'))).toEqual([]);
  });

  // This is the control. An attack that never works would pass the other tests without any defense.
  it.each(Object.entries(ATTACKS))(
    '%s, which works where members are trusted',
    async (_, attack) => {
      expect(await attack(await attackedRoom({ trustMembers: true, hasSignaling: true }))).toBe(
        true,
      );
    },
  );

  it('D27: cannot pass a call off as a timer', async () => {
    const { sim, tap, server, calls, replay, bob } = await attackedRoom({});
    await drive(sim, bob.actions.addLater('real'));
    await sim.run(1000);

    for (const [at, message] of [calls('bob'), replay(bob.node.instance, 'bob')].entries()) {
      const flagged = message.calls.map((call) => ({ ...call, id: 50 + at, isTimer: true }));
      tap.inject('bob', SERVER_ID, { ...message, calls: flagged, isTimer: true });
      await sim.run(1000);
    }
    // The flags are dropped (R18a), so both calls run as Bob's own.
    expect(server.value.slice(2)).toEqual(['timer of bob: real', 'bob: forged', 'bob: forged']);
  });

  it("R18: cannot make the server's own step invalid with metadata that grows when it is parsed", async () => {
    const { write, server, bob } = await attackedRoom({});
    const meta = `[${range(204).map(() => '1e20')}]`;
    write(encode(asMessage({ ...recordOf(bob.node), incarnation: 1000, meta })));
    await bob.add('third');
    expect(server.value.at(-1)).toBe('bob: third');
  });

  it('D27: cannot fill the caller table with instances that take kilobytes as JSON', async () => {
    const { sim, tap, server, replay, bob } = await attackedRoom({});
    tap.inject('bob', SERVER_ID, replay(bob.node.instance.padEnd(512, '\u0001'), 'bob'));
    await sim.run(1000);
    expect(server.value).toEqual(['ada: first', 'bob: second']);
  });

  it('D27: can act as anyone if authorize names no user for him', async () => {
    const room = await attackedRoom({});
    await drive(room.sim, room.open('guest').ready());
    new Wiretap(room.sim).inject('guest', SERVER_ID, room.calls('ada'));
    expect(await isForged(room)).toBe(true);
  });

  it('D23: cannot swap an unused room for a snapshot that differs from what he has promised', async () => {
    const { sim, open, diskMs } = namedRoom();
    const server = open(SERVER_ID);
    await sim.run(1000);
    const tap = new Wiretap(sim);
    const [ada, bob] = [open('ada'), open('bob')];
    await drive(sim, Promise.all([ada.ready(), bob.ready()]));
    const real = tap.updatesTo('bob')[0]?.snapshot as Snapshot;
    // With himself as the only voter, he would decide what the server confirms without saving it.
    const snapshot = { ...real, voters: [{ bob: 'bob' }], value: ['forged'] };
    const ballot = `51/${server.node.instance}`;
    const forger = new Wiretap(sim);
    // The forgery has to arrive before the server has stored its own promise.
    diskMs[SERVER_ID] = 200;
    forger.inject('bob', SERVER_ID, { type: 'nack', ballot: `50/${bob.node.instance}` });
    await sim.run(50);
    const promise = { ballot, voter: 'bob', bytes: 1, time: 0, isCommitted: true };
    forger.inject('bob', SERVER_ID, { type: 'promise', ...promise, header: headerOf(real) });
    forger.inject('bob', SERVER_ID, { type: 'fetched', ballot, update: { snapshot, deltas: [] } });
    await sim.run(1000);
    await ada.add('first');
    expect(server.value).toEqual(['ada: first']);
  });
});
