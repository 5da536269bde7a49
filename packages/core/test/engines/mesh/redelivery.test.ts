import { beforeEach, describe, expect, it } from 'vitest';
import { combine, type DoyenNode } from '../../../src/index.ts';
import { faults } from '../../../src/testing/faults.ts';
import { MemoryCluster } from '../../node/memory-cluster.ts';
import { Wire } from './wire.ts';

/** Link failure modes. */
const ENDINGS: Readonly<Record<string, (wire: Wire) => void>> = {
  'is closed': (wire) => wire.down('closed'),
  fails: (wire) => wire.down('failed'),
  'falls silent': (wire) => {
    wire.mute(0);
    wire.mute(1);
  },
  'loses what the sender says': (wire) => wire.mute(0),
  'loses what the receiver says': (wire) => wire.mute(1),
};

/** Outages both shorter and longer than it takes to detect and replace a silent link. */
const DOWN_MS = [300, 1700, 4100];

let cluster: MemoryCluster;
/** The two members share a direct link and a costlier one through a server. */
let direct: Wire;
let server: Wire;
let ada: DoyenNode;
let bob: DoyenNode;
let sentCount: number;
let heard: number[];

beforeEach(() => {
  cluster = new MemoryCluster();
  direct = new Wire(cluster.platform, { cost: 1, delayMs: 40 });
  server = new Wire(cluster.platform, { cost: 2, delayMs: 60 });
  sentCount = 0;
  heard = [];
});

function listen(node: DoyenNode): void {
  node.channel('work').addEventListener('message', ({ data }) => {
    heard.push(new DataView(data.buffer, data.byteOffset).getUint32(0));
  });
}

/** Sends the next sequence number in a message of `sizeBytes`. */
function say(sizeBytes = 4): void {
  const data = new Uint8Array(sizeBytes);
  new DataView(data.buffer).setUint32(0, sentCount);
  sentCount += 1;
  ada.channel('work').send('bob', data);
}

/** Sends a message every 20 ms for `ms`. */
async function talk(ms: number): Promise<void> {
  for (
    const end = cluster.platform.now() + ms;
    cluster.platform.now() < end;
    await cluster.pass(20)
  )
    say();
}

/** Returns the links that carry Ada's messages. */
async function carriers(): Promise<Wire[]> {
  const before = [direct, server].map(({ ends }) => ends[0].dataCount);
  await talk(2000);
  return [direct, server].filter(({ ends }, index) => ends[0].dataCount !== before[index]);
}

const all = () => [...Array(sentCount).keys()];

describe('combine, with two links between two members', () => {
  beforeEach(async () => {
    // A wrapper without a fault must change nothing, redelivery included.
    const transport = faults(combine(direct.ends[0], server.ends[0]));
    ada = cluster.add('ada', { transport }).node;
    bob = cluster.add('bob', { transport: combine(direct.ends[1], server.ends[1]) }).node;
    listen(bob);
    direct.up();
    server.up();
    await cluster.pass(5000);
  });

  for (const [ending, end] of Object.entries(ENDINGS)) {
    it(`M14: messages arrive once and in order while one link repeatedly ${ending}`, async () => {
      for (const wire of [direct, server, direct, server]) {
        for (const downMs of DOWN_MS) {
          end(wire);
          await talk(downMs);
          wire.up();
          await talk(1130);
        }
      }
      await cluster.pass(5000);
      expect(heard).toEqual(all());
    });
  }

  it('M14: traffic fails over from a silent link before its heartbeats time out', async () => {
    await talk(1000);
    ENDINGS['falls silent']?.(direct);
    say();
    await cluster.pass(800);
    expect(heard).toEqual(all());
  });

  it('M4: the cheaper link is used whenever it is up, including after recovery', async () => {
    expect(await carriers()).toEqual([direct]);
    direct.down('failed');
    expect(await carriers()).toEqual([server]);
    direct.up();
    await cluster.pass(1000);
    expect(await carriers()).toEqual([direct]);
    await cluster.pass(1000);
    expect(heard).toEqual(all());
  });

  it('M14: messages sent before an eviction are not redelivered', async () => {
    for (const wire of [direct, server]) ENDINGS['falls silent']?.(wire);
    say();
    await cluster.pass(30_000);
    expect(ada.members.map(({ id }) => id)).toEqual(['ada']);
    direct.up();
    await cluster.pass(10_000);
    expect(ada.members.map(({ id }) => id)).toEqual(['ada', 'bob']);
    say();
    await cluster.pass(1000);
    expect(heard).toEqual([1]);
  });

  it('M14: messages are not redelivered after a restart or a long stall', async () => {
    for (const wire of [direct, server]) ENDINGS['falls silent']?.(wire);
    say();
    cluster.platform.stall(30_000);
    direct.up();
    await cluster.pass(5000);
    expect(heard).toEqual([]);
    ENDINGS['falls silent']?.(direct);
    say();
    const transport = combine(direct.replaceEnd(1), server.replaceEnd(1));
    listen(cluster.add('bob', { transport }).node);
    direct.up();
    await cluster.pass(5000);
    expect(heard).toEqual([]);
    say();
    await cluster.pass(1000);
    expect(heard).toEqual([2]);
  });

  it('M14: a message reported as dropped is not retransmitted', async () => {
    const { send } = direct.ends[0];
    direct.ends[0].send = () => 'dropped';
    expect(ada.channel('work').send('bob', new Uint8Array(4))).toBe('dropped');
    direct.ends[0].send = send;
    direct.down('failed');
    await cluster.pass(1000);
    expect(heard).toEqual([]);
  });

  it('M11, M14: 16 MiB are buffered per member, and overflow is reported as a gap', async () => {
    const missed: number[] = [];
    bob.channel('work').addEventListener('gap', (event) => missed.push(event.missed));
    ENDINGS['falls silent']?.(direct);
    for (let count = 0; count < 3; count += 1) say(7 * 1024 * 1024);
    direct.down('failed');
    await cluster.pass(20_000);
    say();
    await cluster.pass(1000);
    expect(heard).toEqual([0, 1, 3]);
    expect(missed).toEqual([1]);
  });
});

describe('combine, with a third member as a relay', () => {
  beforeEach(async () => {
    const other = new Wire(cluster.platform, { cost: 2, delayMs: 60 });
    ada = cluster.add('ada', { transport: combine(direct.ends[0], server.ends[0]) }).node;
    bob = cluster.add('bob', { transport: combine(direct.ends[1], other.ends[0]) }).node;
    cluster.add('edge', { transport: combine(server.ends[1], other.ends[1]) });
    listen(bob);
    server.up();
    other.up();
    await cluster.pass(5000);
  });

  for (const [ending, end] of Object.entries(ENDINGS)) {
    it(`M14: messages arrive once and in order while the direct link repeatedly ${ending}`, async () => {
      for (const downMs of [...DOWN_MS, ...DOWN_MS]) {
        direct.up();
        await talk(1130);
        end(direct);
        await talk(downMs);
      }
      await cluster.pass(5000);
      expect(heard).toEqual(all());
    });
  }

  it('M4: the direct link is used whenever it is up, including after recovery', async () => {
    expect(await carriers()).toEqual([server]);
    for (let turn = 0; turn < 2; turn += 1) {
      direct.up();
      await cluster.pass(1000);
      expect(await carriers()).toEqual([direct]);
      direct.down('failed');
      expect(await carriers()).toEqual([server]);
    }
    await cluster.pass(1000);
    expect(heard).toEqual(all());
  });

  it('M23d: a large message that has arrived does not keep later ones on a silent link', async () => {
    direct.up();
    await cluster.pass(2000);
    say(100_000);
    await cluster.pass(500);
    ENDINGS['falls silent']?.(direct);
    say();
    await cluster.pass(3000);
    expect(heard).toEqual([0, 1]);
  });

  it('M4: relayed messages stay in order, whatever their size', async () => {
    say(1_000_000);
    say();
    await cluster.pass(5000);
    expect(heard).toEqual([0, 1]);
  });
});
