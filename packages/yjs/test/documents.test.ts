import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { SimPage } from '../../core/src/testing/simulator/sim-browser.ts';
import { decodeEnvelope, decodeMessage } from '../src/provider/message.ts';
import { ProviderCluster, type Tab } from './provider-cluster.ts';
import { runAs } from './virtual-platform.ts';

/** Three members without documents. */
async function start(engine: 'mesh' | 'tabs') {
  const cluster = new ProviderCluster({ seed: 4, nodes: 3, engine, isBlank: true });
  onTestFinished(() => cluster.close());
  const { sim } = cluster;
  await sim.run(5_000);
  const leader = sim.running.find((id) => sim.node(id).leadership.isSelf) as string;
  const [one, other] = sim.running.filter((id) => id !== leader) as [string, string];

  const complaints: string[] = [];
  for (const id of sim.running) {
    for (const type of ['dropped', 'violation', 'fault'] as const) {
      sim.node(id).addEventListener(type, () => complaints.push(`${type} on ${id}`));
    }
  }

  /** Opens a document, with an edit that no other member has. */
  function open(id: string, room: string): Tab {
    const tab = cluster.open(id, room);
    runAs(id, () => tab.doc.getText('text').insert(0, 'x'));
    return tab;
  }

  /** Counts the messages that a node sends from now on, other than `bye`. */
  function count(id: string): { sent: number } {
    const counter = { sent: 0 };
    cluster.intercept(id, ({ data }, send) => {
      const envelope = decodeEnvelope(data);
      if (envelope && decodeMessage(envelope.bytes).message.type !== 'bye') counter.sent += 1;
      return send();
    });
    return counter;
  }

  const mute = (id: string) => cluster.intercept(id, () => 'sent');
  const sync = (tabs: readonly Tab[], withinMs = 2_000) =>
    sim.runUntil(() => haveSynced(tabs), { withinMs });
  return { sim, leader, one, other, complaints, open, count, mute, sync };
}

function haveSynced(tabs: readonly Tab[]): boolean {
  return tabs.every(
    ({ doc, provider }) =>
      provider.synced &&
      doc.getText('text').length === tabs.length &&
      provider.awareness.getStates().size === tabs.length,
  );
}

function lengthOf({ doc }: Tab): number {
  return doc.getText('text').length;
}

function close({ id, doc }: Tab): void {
  runAs(id, () => doc.destroy());
}

describe.each(['mesh', 'tabs'] as const)('documents that come and go (%s)', (engine) => {
  test('Y2c: members sync a document that the leader opened and closed earlier', async () => {
    const { sim, leader, one, other, open, sync } = await start(engine);
    const earlier = open(leader, 'a');
    await sim.run(2_000);
    close(earlier);
    await sim.run(2_000);
    await sync([open(one, 'a'), open(other, 'a')]);
  });

  test('Y2c: members sync a document that the leader closes before they answer', async () => {
    const { sim, leader, one, other, open, sync } = await start(engine);
    const first = open(one, 'a');
    await sim.run(2_000);
    close(open(leader, 'a'));
    await sim.run(2_000);
    await sync([first, open(other, 'a')]);
  });

  test('Y2c: members sync a document although the leader’s goodbye is lost', async () => {
    const { sim, leader, one, other, open, mute, sync } = await start(engine);
    const [earlier, first] = [open(leader, 'a'), open(one, 'a')];
    await sync([earlier, first]);
    const unmute = mute(leader);
    close(earlier);
    unmute();

    const second = open(other, 'a');
    await sim.runUntil(() => second.provider.synced);
    expect([first, second].map(lengthOf)).toEqual([3, 3]);
    await sim.run(1_500);
    expect(first.provider.awareness.getStates().has(earlier.doc.clientID)).toBe(false);
  });

  test('Y2c: a newcomer gets the document from a follower if the leader closes it midway', async () => {
    const { sim, leader, one, other, open, mute, sync } = await start(engine);
    const [earlier, first] = [open(leader, 'a'), open(one, 'a')];
    await sync([earlier, first]);
    await sim.run(2_000);

    const unmute = mute(leader);
    const second = open(other, 'a');
    await sim.run(300);
    unmute();
    close(earlier);
    await sim.runUntil(() => second.provider.synced);
    expect(lengthOf(second)).toBe(3);
  });

  test('Y4: two followers that open a document together have each other’s edits once synced', async () => {
    const { sim, one, other, open } = await start(engine);
    const tabs = [open(one, 'a'), open(other, 'a')];
    await sim.runUntil(() => tabs.some(({ provider }) => provider.synced));
    expect(tabs.map(lengthOf)).toEqual([2, 2]);
  });

  test('Y9: a provider that a listener disconnects during a greeting sends nothing more', async () => {
    const { sim, one, other, open, count } = await start(engine);
    const { provider } = open(one, 'a');
    await sim.run(2_000);
    let counter = { sent: Number.NaN };
    provider.awareness.once('update', () => {
      provider.disconnect();
      counter = count(one);
    });
    open(other, 'a');
    await sim.run(2_000);
    expect(counter.sent).toBe(0);
  });

  test('Y2d: two followers find each other although their first messages are lost', async () => {
    const { sim, one, other, open, mute, sync } = await start(engine);
    const muted = [mute(one), mute(other)];
    const tabs = [open(one, 'a'), open(other, 'a')];
    await sim.run(7_000);
    for (const unmute of muted) unmute();
    await sync(tabs, 5_000);
  });

  test('Y2d: a goodbye is not taken for the answer to a lost request', async () => {
    const { sim, one, other, open, mute, sync } = await start(engine);
    const earlier = [open(one, 'a'), open(other, 'a')];
    await sim.run(3_000);

    // Each goodbye arrives after the other member has opened the document again.
    for (const { id, provider } of earlier) runAs(id, () => provider.destroy());
    const muted = [mute(one), mute(other)];
    const tabs = [open(one, 'a'), open(other, 'a')];
    for (const unmute of muted) unmute();
    await sync(tabs, 7_000);
  });

  test('Y2d: members are not asked again once they have answered', async () => {
    const { sim, one, other, open, count } = await start(engine);
    // The leader has never had a provider, and `other` has one for another document.
    open(other, 'b');
    open(one, 'a');
    await sim.run(1_000);
    const counter = count(one);
    await sim.run(60_000);
    expect(counter.sent).toBe(0);
  });

  test('Y2d: a member that never answers is asked less and less often', async () => {
    const { sim, one, other, open, count, mute } = await start(engine);
    mute(other);
    open(one, 'a');
    const counter = count(one);
    await sim.run(330_000);
    expect(counter.sent).toBe(7);
  });

  test('Y8d: a node opens and closes any number of documents', async () => {
    const { sim, leader, one, other, complaints, open, sync } = await start(engine);
    // Their requests alone exceed the buffer for channels that have no listener.
    for (let index = 0; index < 1_500; index += 1) {
      close(open(one, String(index).padStart(100, '0')));
      if (index % 100 === 0) await sim.run(100);
    }
    await sim.run(1_000);

    // The members that never opened one still have room for the application's early messages.
    sim
      .node(one)
      .channel('chat')
      .send(other, new Uint8Array(250 * 1024));
    await sim.run(1_000);
    const onMessage = vi.fn();
    sim.node(other).channel('chat').addEventListener('message', onMessage);
    await sync([leader, one, other].map((id) => open(id, 'last')));
    expect(onMessage).toHaveBeenCalledOnce();
    expect(complaints).toEqual([]);
  });

  test('Y8d: hundreds of documents sync at the same time, each on its own', async () => {
    const warn = vi.spyOn(process, 'emitWarning');
    onTestFinished(() => warn.mockRestore());
    const { sim, leader, one, complaints, open } = await start(engine);
    // A decoder drops a leading byte order mark by default, which would merge the first two.
    const rooms = ['é', '\ufeffé', ...Array.from({ length: 300 }, (_, index) => String(index))];
    const pairs = rooms.map((room) => [open(leader, room), open(one, room)]);
    await sim.run(3_000);
    expect(pairs.filter(haveSynced)).toHaveLength(rooms.length);
    expect(complaints).toEqual([]);
    expect(warn).not.toHaveBeenCalled();
  });
});

describe('a follower that prints', () => {
  test.each([2_500, 5_500, 30_000])(
    'Y4c: for %i ms, right after opening a document, is not synced without its text',
    async (ms) => {
      const { sim, leader, one, open } = await start('tabs');
      open(leader, 'a');
      await sim.run(3_000);

      const { doc, provider } = open(one, 'a');
      sim.pause(one);
      (sim.node(one).engine.platform as SimPage).print();
      await sim.run(ms);
      sim.resume(one);
      await sim.runUntil(() => provider.synced, { withinMs: 2_000 });
      expect(doc.getText('text').toString()).toBe('xx');
    },
  );
});

describe('gaps', () => {
  async function startWithGaps() {
    const context = await start('mesh');
    const { sim, one, other } = context;
    const node = sim.node(one);
    const from = node.members.find(({ id }) => id === other);
    if (!from) throw new Error('too few members');
    const gap = () => node.features.onEvent({ type: 'gap', channel: 'doyen/yjs', from, missed: 1 });
    return { ...context, gap };
  }

  test('Y2b: a burst of gaps is repaired immediately and once more afterward', async () => {
    const { sim, one, other, open, count, mute, sync, gap } = await startWithGaps();
    const [first, second] = [open(one, 'a'), open(other, 'a')];
    await sync([first, second]);
    const nameOfOther = () => first.provider.awareness.getStates().get(second.doc.clientID);
    function renameUnheard(name: string): void {
      const unmute = mute(other);
      runAs(other, () => second.provider.awareness.setLocalState({ name }));
      unmute();
      gap();
    }

    renameUnheard('first');
    await sim.run(200);
    expect(nameOfOther()).toEqual({ name: 'first' });

    const counter = count(one);
    for (let index = 0; index < 100; index += 1) renameUnheard('last');
    expect(counter.sent).toBe(0);
    await sim.run(5_200);
    expect(nameOfOther()).toEqual({ name: 'last' });
  });

  test('Y2d: a gap ends the backoff for a member whose requests were lost', async () => {
    const { sim, one, other, open, mute, sync, gap } = await startWithGaps();
    const first = open(one, 'a');
    await sim.run(1_000);
    const unmute = mute(other);
    const second = open(other, 'a');
    await sim.run(90_000);
    unmute();
    gap();
    await sync([first, second], 7_000);
  });
});
