import { SERVER_ID } from '@doyen/core/internal';
import { expect, test } from 'vitest';
import { seeds } from '../../../../test-support/fault-schedules/schedule-count.ts';
import { Attacker, type Source } from '../../../../test-support/fuzz/attacker.ts';
import { Dice } from '../../../../test-support/fuzz/dice.ts';
import { numberOf } from '../../src/replicated/protocol/ballot.ts';
import { type Message, TRANSFER_KINDS } from '../../src/replicated/protocol/messages.ts';
import { NO_CHANGE } from '../../src/replicated/value/fingerprint.ts';
import { meterJson } from '../replicated/json-meter.ts';
import { namedRoom, usedRoom } from '../replicated/named-room.ts';
import { drive } from '../replicated/room.ts';
import { codesOf, range } from '../replicated/story.ts';
import { Wiretap } from '../replicated/wiretap.ts';
import { costlyCall, junkOf, packedCall, partsOf } from './transfers.ts';

const ROUNDS = 4;
const MESSAGES_PER_ROUND = 1500;
/** How many messages of each type Bob keeps. */
const REMEMBERED = 32;
/** The types that Bob must have overheard by the end. */
const TYPES = 'hello welcome prepare promise fetch fetched accept accepted nack calls replay'
  .concat(' untrusted fetch-chunk chunk')
  .split(' ');

/** Bob overhears every replication message, and sends them again as they were or as his own. */
class Eavesdropper implements Source<Message> {
  readonly isJson = true;
  readonly heard = new Map<string, Message[]>();
  /** Bob's instance, and the server's current ballot. */
  instance = '';
  ballot = '0/';
  readonly #dice: Dice;
  #callId = 1000;

  constructor(dice: Dice) {
    this.#dice = dice;
  }

  overhear(from: string, message: Message): void {
    if (from === SERVER_ID && message.type === 'prepare') this.ballot = message.ballot;
    // Snapshots are the most dangerous messages, but so rare that other `accept` messages would
    // crowd them out, so they get a list of their own.
    const kind = message.type === 'accept' && message.update?.snapshot ? 'snapshot' : message.type;
    this.heard.set(kind, [...(this.heard.get(kind) ?? []), message].slice(-REMEMBERED));
  }

  /** Brings the ballots up to date, or most messages would simply be too old. */
  make(): Message {
    const dice = this.#dice;
    const text = JSON.stringify(dice.pick(dice.pick([...this.heard.values()])));
    const own = `${numberOf(this.ballot) + 1}/${this.instance}`;
    const ballot = dice.pick([this.ballot, this.ballot, own]);
    // Give each call a new id and input, so that it shows up in the state if it runs. Bob also
    // replaces half of the names with his own.
    const forged = text
      .replace(/"ballot":"[^"]*"/g, `"ballot":"${ballot}"`)
      .replace(/"id":\d+/g, () => `"id":${++this.#callId}`)
      .replace(/"previousId":\d+/g, '"previousId":0')
      .replace(/item \d+/g, 'forged')
      .replace(/"user":"[^"]*"/g, (user) => (dice.once(2) ? user : '"user":"bob"'))
      .replace(/"instance":"[^"]*"/g, (page) =>
        dice.once(2) ? page : `"instance":"${this.instance}"`,
      );
    return JSON.parse(forged);
  }

  another(): Message {
    return this.make();
  }

  encode(message: Message): Uint8Array {
    return new TextEncoder().encode(JSON.stringify(['list', message]));
  }
}

test.each(seeds(2))(
  'D20c, D27: an untrusted member changes a used room only by his own actions (seed %i)',
  async (seed) => {
    const dice = new Dice(seed);
    const { sim, open, executed } = namedRoom({ seed });
    const bob = new Eavesdropper(dice);
    const attacker = new Attacker(dice, bob);
    const listen = () => {
      const tap = new Wiretap(sim);
      tap.drop = ({ from, message }) => {
        bob.overhear(from, message);
        return false;
      };
      return tap;
    };
    const added: string[] = [];
    const nextItem = () => `item ${added.push(`ada: item ${added.length + 1}`)}`;
    /** The states that the server has committed. Each must extend the one before. */
    let committed: readonly string[] = [];
    const deploy = () => {
      const server = open(SERVER_ID);
      server.subscribe((value) => {
        if (!server.isReady) return;
        if (committed.some((entry, at) => entry !== value[at])) rewrites.push(value);
        committed = value;
      });
    };
    const rewrites: unknown[] = [];

    // The room starts without a server, so that Bob also overhears a snapshot being fetched.
    const ada = open('ada', { hasServer: false });
    await ada.add(...range(70).map(nextItem));
    for (const entry of added) executed.add(entry);
    const pages = [open('ada')];
    deploy();
    bob.instance = open('bob').node.instance;
    listen();
    await pages[0]?.add(nextItem());

    const calls: Promise<unknown>[] = [];
    for (const round of range(ROUNDS)) {
      // A reload lets Bob call again, whatever he has done to his own ids.
      const page = open('bob');
      bob.instance = page.node.instance;
      pages.push(open('ada/2', { hasCopy: false }));
      const tap = listen();
      for (const count of range(MESSAGES_PER_ROUND)) {
        if (count === 300) sim.net.partition([['ada']]);
        if (count === 1200) sim.net.heal();
        if (count % 100 === 0) {
          calls.push(Promise.resolve(pages[0]?.actions.add(nextItem(), { timeoutMs: 600_000 })));
          void page.actions[dice.pick(['add', 'addLater'])]('item 0').catch(() => undefined);
        }
        tap.inject('bob', dice.pick([SERVER_ID, SERVER_ID, 'ada', 'ada/2']), attacker.next().bytes);
        await sim.run(10);
      }
      expect(
        sim.ids.flatMap((id) => codesOf(sim, id, 'fault')),
        `round ${round}`,
      ).toEqual([]);
      // The server reads its journal again, and pages replay what it lacks.
      deploy();
    }

    await drive(sim, Promise.all(calls));
    await sim.run(10_000);
    expect(rewrites).toEqual([]);
    expect(committed.filter((entry) => !executed.has(entry))).toEqual([]);
    expect(committed.filter((entry) => !/^(timer of )?bob: /.test(entry))).toEqual(added);
    expect(committed).toContain('bob: forged');
    expect([pages[0]?.value, pages.flatMap(({ undone }) => undone)]).toEqual([committed, []]);
    expect(TYPES.filter((type) => !bob.heard.has(type))).toEqual([]);
  },
);

test.each(seeds(2))(
  'D33: the server parses no more than has arrived, and a bounded amount at a time (seed %i)',
  async (seed) => {
    const dice = new Dice(seed);
    const { sim, server, ada } = await usedRoom({ seed });
    const tap = new Wiretap(sim);
    const meter = meterJson();
    const [KiB, MiB] = [1024, 1024 * 1024];
    for (const round of range(12)) {
      const bytes = dice.pick([4 * KiB, 60 * KiB, 300 * KiB, MiB, 7 * MiB, 15 * MiB]);
      const header = { kind: dice.pick([...TRANSFER_KINDS]), id: 2 * round + 1 };
      const packets = dice.pick([
        () => [costlyCall('list', bytes)],
        () => partsOf('list', header, costlyCall('list', bytes)),
        () => packedCall('list', { ...header, bytes }),
      ])();
      // A changed digit makes a part lie about its transfer, its position or its length.
      if (dice.once(3)) dice.pick(packets)[dice.pick(range(100))] = '1'.charCodeAt(0);
      meter.parsed = 0;
      for (const packet of packets) tap.inject('bob', SERVER_ID, packet);
      await ada.add(`${round}`);
      const sentBytes = packets.reduce((sum, { length }) => sum + length, 0);
      // The extra 64 KiB allow for Ada's call, and for the acknowledgments that the pages parse.
      expect(meter.parsed, `round ${round}`).toBeLessThan(sentBytes + 64 * KiB);
      expect(meter.longestParsed, `round ${round}`).toBeLessThan(3.1 * MiB);
    }
    expect(server.value).toHaveLength(13);
    expect(sim.ids.flatMap((id) => codesOf(sim, id, 'fault'))).toEqual([]);
  },
);

test.each(seeds(2))(
  'D33a, D33b: a refused call adds little to storage, whatever its size (seed %i)',
  async (seed) => {
    const dice = new Dice(seed);
    const { sim, server, ada, bob, stored } = await usedRoom({ seed });
    const tap = new Wiretap(sim);
    await ada.add('second');
    const ballot = tap.ballotOf('bob');
    const junk = () =>
      dice.once(2)
        ? junkOf(dice.pick([30, 900, 20_000, 60_000]))
        : 'x'.repeat(dice.pick([30, 900, 20_000, 1_000_000]));
    const from = { id: 'bob', instance: bob.node.instance, user: 'bob' };

    for (let id = 1; id <= 60; id++) {
      const name = dice.pick(['refuse', 'quote', 'ignore', 'touch', 'unknown'.repeat(70)]);
      const call = { id, name, input: junk() };
      const claim = dice.pick([
        {},
        { fingerprint: NO_CHANGE },
        { fingerprint: NO_CHANGE, name: 'add' },
        { fingerprint: NO_CHANGE, isWaiting: true },
        { fingerprint: 'A'.repeat(NO_CHANGE.length) },
        { error: junk() },
        { error: { kind: 'error', className: '', name: junk(), message: '', fields: [] } },
        { from: { ...from, meta: junkOf(4000) } },
      ]);
      const message = dice.pick([
        { type: 'calls', ballot, seenIndex: 1, previousId: 0, user: 'bob', calls: [call] },
        { type: 'replay', ballot, calls: [{ ...call, from, time: 1, ...claim }] },
      ] as const);

      const before = stored().length;
      const data = new TextEncoder().encode(JSON.stringify(['list', message]));
      for (const packet of partsOf('list', { kind: message.type, id }, data)) {
        tap.inject('bob', SERVER_ID, packet);
      }
      await sim.run(500);
      // A call that was dropped would prove nothing. A compaction makes the difference negative.
      expect(stored().length, `call ${id}`).not.toBe(before);
      expect(stored().length - before, `call ${id}`).toBeLessThan(4096);
    }
    expect(server.value).toEqual(['ada: first', 'ada: second']);
  },
);
