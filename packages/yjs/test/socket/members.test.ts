// Tests `sharedSocket()` with the `node` option, at its limits, and with invalid input.
import { join, memory } from '@doyen/core';
import * as fc from 'fast-check';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { sharedSocket } from '../../src/index.ts';
import { ALL_SOCKETS, CHANNEL, decode, encode, type Message } from '../../src/socket/messages.ts';
import { runAs } from '../virtual-platform.ts';
import { SimulatedOffice, textOf } from './simulated-office.ts';

const warn = vi.spyOn(console, 'warn');
beforeEach(() => void warn.mockReset().mockImplementation(() => undefined));

/** Opens a bare socket in a tab, and records its events. */
function connect(office: SimulatedOffice, tab: string, url: string, subprotocols: string[] = []) {
  const { sim } = office;
  const node = sim.running.includes(tab) ? sim.node(tab) : sim.add(tab);
  return runAs(tab, () => {
    const socket = new (sharedSocket('y-websocket', { node }))(url, subprotocols);
    const events: unknown[] = [];
    socket.binaryType = 'arraybuffer';
    socket.onopen = () => events.push('open');
    socket.onclose = ({ code }) => events.push(code);
    return Object.assign(socket, { events });
  });
}

/** Records what a member is sent. */
function overhear(office: SimulatedOffice, tab: string): Message[] {
  const messages: Message[] = [];
  const channel = office.sim.node(tab).channel(CHANNEL);
  channel.addEventListener('message', ({ data }) => messages.push(decode(data) as Message));
  return messages;
}

const tabsOf = ({ network }: SimulatedOffice) => network.open.map(({ tab }) => tab).sort();

describe('with a node', () => {
  it('Y39: the leader connects only to its own URLs, and never learns the others', async () => {
    const office = new SimulatedOffice({ engine: 'mesh' });
    connect(office, 'ann', 'ws://server/doc?token=secret');
    await office.sim.run(4000);
    const heard = overhear(office, 'ann');
    const sockets = [
      connect(office, 'bob', 'ws://server/doc?token=secret'),
      connect(office, 'cat', 'ws://server/doc?token=other'),
      connect(office, 'dan', 'ws://server/doc?token=secret', ['v2']),
    ];
    await office.sim.run(4000);
    expect(tabsOf(office)).toEqual(['ann', 'cat', 'dan']);
    expect(sockets.map(({ events }) => events)).toEqual([['open'], ['open'], ['open']]);
    expect(heard.length).toBeGreaterThan(2);
    expect(JSON.stringify(heard)).not.toMatch(/server|secret|other|v2/);
    expect(warn.mock.calls).toEqual([['%s', expect.stringContaining('the leader has not opened')]]);
  });

  it('Y39: members reconnect by themselves once the leader has closed its document', async () => {
    const office = new SimulatedOffice({ engine: 'mesh' });
    const [ann, bob] = await office.openAll('ann', 'bob');
    ann.destroy();
    await office.sim.run(5000);
    bob.write('b');
    await office.sim.run(100);
    expect([tabsOf(office), bob.closeCodes]).toEqual([['bob'], [1006]]);
    expect(textOf({ doc: await office.document() })).toBe('b');
  });

  it('Y38: a member whose leader never answers uses a plain socket after 10 s', async () => {
    const office = new SimulatedOffice({ engine: 'mesh' });
    office.sim.add('ann');
    await office.sim.run(4000);
    const { events } = connect(office, 'bob', 'ws://server/doc');
    await office.sim.run(12_000);
    expect([tabsOf(office), events]).toEqual([['bob'], ['open']]);
    expect(warn.mock.calls).toEqual([['%s', expect.stringContaining('no leader has answered')]]);
  });

  it('Y38: those 10 s start once a prerendered page is shown', async ({ onTestFinished }) => {
    const office = new SimulatedOffice({ engine: 'mesh' });
    const document = { prerendering: true };
    vi.stubGlobal('document', document);
    onTestFinished(() => void vi.unstubAllGlobals());
    office.sim.add('ann');
    await office.sim.run(4000);

    const { events } = connect(office, 'bob', 'ws://server/doc');
    await office.sim.run(30_000);
    document.prerendering = false;
    await office.sim.run(9000);
    expect(events).toEqual([]);

    await office.sim.run(3000);
    expect(events).toEqual(['open']);
  });

  it('Y40: a member that has missed frames closes with 1006, and syncs again', async () => {
    const office = new SimulatedOffice({ engine: 'mesh' });
    const { sim } = office;
    const [ann, bob] = await office.openAll('ann', 'bob');
    for (const [from, to] of [
      [ann, bob],
      [bob, ann],
    ] as const) {
      sim.net.cut(from.tab, to.tab, { oneWay: true });
      from.write('lost ');
      await sim.run(200);
      sim.net.heal();
      from.write('next ');
      await sim.run(3000);
    }
    expect([ann.closeCodes, bob.closeCodes]).toEqual([[], [1006, 1006]]);
    expect([textOf(ann), textOf(bob)]).toEqual(['lost next lost next ', 'lost next lost next ']);
  });

  it('Y38: a socket becomes a plain one when its node leaves', async () => {
    const plain = vi.fn(
      class {
        close = vi.fn();
      },
    );
    vi.stubGlobal('WebSocket', plain);
    const node = await join({ cluster: 'left', transport: memory() });
    const Shared = sharedSocket('y-websocket', { node });
    new Shared('ws://server/doc');
    await vi.waitFor(() => expect(plain).toHaveBeenCalledOnce(), 5000);
    await node.leave();
    await vi.waitFor(() => expect(plain).toHaveBeenCalledTimes(2));
    new Shared('ws://server/doc');
    expect(plain.mock.instances.map(({ close }) => close.mock.calls.length > 0)).toEqual([
      true,
      false,
      false,
    ]);
    expect(warn.mock.calls).toEqual([['%s', expect.stringContaining('its node has left')]]);
  });
});

describe('batches', () => {
  it('Y43: a keystroke leaves before send() returns', async () => {
    const office = new SimulatedOffice();
    const [, bob] = await office.openAll('ann', 'bob');
    const send = vi.spyOn(office.sim.node('bob').channel(CHANNEL), 'send');
    for (const count of [1, 2]) {
      bob.write('x');
      expect(send).toHaveBeenCalledTimes(count);
      await office.sim.run(1);
    }
  });

  it('Y43: a burst takes few messages each way, and outlives its provider', async () => {
    const office = new SimulatedOffice();
    const [, bob, cat] = await office.openAll('ann', 'bob', 'cat');
    const heard = ['ann', 'cat'].map((tab) => overhear(office, tab));
    for (let count = 0; count < 1000; count++) bob.write('x');
    bob.destroy();
    await office.sim.run(1000);
    expect([textOf(cat).length, textOf({ doc: await office.document() }).length]).toEqual([
      1000, 1000,
    ]);
    for (const messages of heard) expect(messages.length).toBeLessThan(20);
  });

  it("Y43: the server's last frames arrive in order, and before its close", async () => {
    const office = new SimulatedOffice();
    office.serve = () => undefined;
    connect(office, 'ann', 'ws://server/doc');
    await office.sim.run(3000);
    const socket = connect(office, 'bob', 'ws://server/doc');
    socket.onmessage = ({ data }) => socket.events.push(data);
    await office.sim.run(3000);
    const [end] = office.network.open;
    for (const text of 'abc') end?.send(text);
    end?.close(4000);
    await office.sim.run(100);
    expect(socket.events).toEqual(['open', 'a', 'b', 'c', 4000]);
  });
});

describe('bounds', () => {
  it('Y40: a socket that has to hold more than 16 MiB during a failover closes with 1006', async () => {
    const office = new SimulatedOffice();
    const { sim } = office;
    await office.openAll('ann');
    const socket = connect(office, 'bob', 'ws://server/doc');
    await sim.run(1000);
    office.network.state = 'silent';
    office.crash('ann');
    await sim.run(1000);
    for (let count = 0; count < 17; count++) socket.send('x'.repeat(1024 * 1024));
    await sim.run(1);
    expect(socket.events).toEqual(['open', 1006]);
  });

  it('Y38: an edit above 16 MiB closes the socket, and arrives over a plain one', async () => {
    const office = new SimulatedOffice();
    const [, bob] = await office.openAll('ann', 'bob');
    bob.write('x'.repeat(17e6));
    await office.sim.run(3000);
    expect([bob.closeCodes, tabsOf(office)]).toEqual([[1006], ['ann', 'bob']]);
    expect((await office.document()).getText('text').length).toBe(17e6);
  });

  it('Y40: a member gets at most 64 sockets', async () => {
    const office = new SimulatedOffice();
    await office.openAll('ann');
    for (let count = 0; count < 65; count++) connect(office, 'bob', 'ws://server/doc');
    await office.sim.run(5000);
    expect(tabsOf(office)).toEqual(['ann', 'bob']);
  });
});

describe('invalid input', async () => {
  const bytes = fc.oneof(
    fc.uint8Array({ maxLength: 12 }),
    fc.uint8Array({ max: 3, maxLength: 12 }),
    fc.constant(Uint8Array.of(1, 6, 255, 255, 255, 255, 15, 0)),
    fc.constant(Uint8Array.of(0, 0, 6, 255, 255, 255, 255, 15, 0)),
  );
  const samples = await fc.sample(bytes, { seed: 1, numRuns: 500 });

  it('Y40: malformed frames pass between a server and a socket unchanged', async () => {
    const office = new SimulatedOffice();
    const echoed: Uint8Array[] = [];
    office.serve = (end) => end.on('message', (frame) => end.send(frame));
    connect(office, 'ann', 'ws://server/doc');
    const socket = connect(office, 'bob', 'ws://server/doc');
    await office.sim.run(3000);
    socket.onmessage = ({ data }) => echoed.push(new Uint8Array(data));
    for (const frame of samples) socket.send(frame);
    await office.sim.run(1000);
    // Only custom frames pass through unchanged. A shared socket merges sync requests, and sends an
    // extra awareness frame when its own cursor is removed.
    const isCustom = (frame: Uint8Array) => frame[0] !== 0 && frame[0] !== 1;
    expect(echoed.filter(isCustom)).toEqual(samples.filter(isCustom));
    expect(socket.readyState).toBe(socket.OPEN);
  });

  it("Y40: a member's malformed or forged messages disturb nobody else", async () => {
    const office = new SimulatedOffice({ engine: 'mesh' });
    const { sim } = office;
    office.open('ann');
    await sim.run(4000);
    const heard = overhear(office, 'ann');
    const [bob] = await office.openAll('bob', 'eve');
    const { key, id } = heard[0] as Message;
    const channel = sim.node('eve').channel(CHANNEL);
    for (const data of samples) channel.broadcast(data);
    for (const type of ['detach', 'close', 'unshare', 'write', 'open', 'constructor'])
      for (const target of [id, 0, null]) {
        const closure = { code: 4401, reason: 'too-large', wasClean: true, hasError: false };
        channel.broadcast(encode({ type, key, id: target, ...closure } as Message));
      }
    bob.write('b');
    await sim.run(1000);
    expect([bob.statuses, textOf({ doc: await office.document() })]).toEqual([['connected'], 'b']);
  });

  it.each(['ann', 'bob'])("Y40a: a later release's additions are skipped (on %s)", async (tab) => {
    const office = new SimulatedOffice();
    const { sim } = office;
    for (const id of ['ann', 'bob']) sim.add(id);
    const { engine } = sim.node(tab);
    const send = engine.send.bind(engine);
    const types = new Set<string>();
    engine.send = (outgoing) => {
      const message = outgoing.channel === CHANNEL && decode(outgoing.data as Uint8Array);
      if (!message) return send(outgoing);

      const sendAs = (content: object) => send({ ...outgoing, data: encode(content as Message) });
      const grow = (part: object) => ({ ...part, addedLater: [1] });
      types.add(message.type);
      sendAs({ ...message, type: 'addedLater', id: ALL_SOCKETS });
      return sendAs(
        grow('writes' in message ? { ...message, writes: message.writes.map(grow) } : message),
      );
    };

    const editors = await office.openAll('ann', 'bob');
    for (const editor of editors) {
      editor.write(editor.tab);
      await sim.run(1000);
    }
    expect(types).toContain(tab === 'ann' ? 'message' : 'write');
    expect(editors.map(textOf)).toEqual(['annbob', 'annbob']);
    expect([tabsOf(office), editors.flatMap(({ closeCodes }) => closeCodes)]).toEqual([
      ['ann'],
      [],
    ]);
  });

  it('Y41: a wrong call is a TypeError that shows the right one', async () => {
    const node = await join({ cluster: 'options', transport: memory() });
    onTestFinished(() => node.leave());
    const call = sharedSocket as (...args: unknown[]) => unknown;
    for (const [args, problem] of [
      [['y-webrtc', { user: null }], "must be 'y-websocket' or 'hocuspocus'"],
      [['y-websocket'], 'user is required'],
      [['hocuspocus', { user: undefined }], 'user is required'],
      [['y-websocket', { user: null, node }], 'not both'],
      [['hocuspocus', { node }], "works only with 'y-websocket'"],
    ] as const) {
      expect(() => call(...args)).toThrow(TypeError);
      expect(() => call(...args)).toThrow(new RegExp(`${problem}.*\\{ user: userId \\}\\)`));
    }
    expect(() => call('y-websocket', { user: 7 })).toThrow(TypeError);
    expect(() => call('y-websocket', { user: null, room: 'a' })).toThrow(TypeError);
  });
});

it('Y38: without tabs, it is a plain WebSocket, and says nothing', async () => {
  const office = new SimulatedOffice();
  const Shared = sharedSocket('hocuspocus', { user: null });
  const sockets = [new Shared('ws://server/doc'), new Shared('http://server/doc')];
  await office.sim.run(100);
  expect(office.network.ends.map(({ url }) => url)).toEqual(['ws://server/doc', 'ws://server/doc']);
  expect([sockets.map(({ readyState }) => readyState), warn.mock.calls]).toEqual([[1, 1], []]);
});
