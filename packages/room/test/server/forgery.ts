import type { MeshNode } from '@doyen/core';
import { REPLICATION_CHANNEL, SERVER_ID } from '@doyen/core/internal';
import { test, vi } from 'vitest';
import { EMPTY_CALLER_TABLE } from '../../src/replicated/protocol/callers.ts';
import { EMPTY_LOG } from '../../src/replicated/protocol/log.ts';
import { instancePrefixOf } from '../../src/replicated/protocol/users.ts';
import { NO_CHANGE } from '../../src/replicated/value/fingerprint.ts';
import { junkOf } from '../fuzz/transfers.ts';
import type { StartSite } from './site.ts';

/** Sends the server a replication message, as a modified page could. */
function forge({ engine }: MeshNode, message: object): void {
  const data = new TextEncoder().encode(JSON.stringify(['room', message]));
  engine.send({ channel: REPLICATION_CHANNEL, to: SERVER_ID, instance: null, data, epoch: 0 });
}

export function forgeryTests(start: StartSite): void {
  test.concurrent('D20c: a visitor cannot make the server store a snapshot', async (context) => {
    const { expect } = context;
    const site = await start(context);
    await (await site.visit('ann')).actions.add('kept');
    const bob = await site.visit('bob');
    const ballot = `50/${bob.node.instance}`;
    const snapshot = {
      ...{ ballot, fork: ballot, step: 9, index: 9, stake: 9, version: 0, time: 0 },
      ...{ voters: [{ [SERVER_ID]: SERVER_ID }], provisional: null, timers: [], log: EMPTY_LOG },
      ...{ ...EMPTY_CALLER_TABLE, value: ['forged'] },
    };
    const update = { snapshot, deltas: [] };
    const accept = { type: 'accept', ballot, sequence: 1, update, committed: 9, time: 0 };
    forge(bob.node, { ...accept, voter: null });
    // The socket is ordered, so the server has handled the forgery once this has resolved.
    await bob.actions.add('after');
    await site.deploy();
    expect((await site.visit('cat')).value).toEqual(['kept', 'after']);
  });

  test.concurrent.for([
    { name: 'D27: the server refuses', vars: {}, expected: ['bob'] },
    {
      name: 'D30: with trustMembers, the server runs',
      vars: { TRUST: 'true' },
      expected: ['ann', 'bob'],
    },
  ])("$name a call in another user's name", async ({ vars, expected }, context) => {
    const { expect } = context;
    const site = await start(context);
    await site.deploy(vars);
    const bob = await site.visit('bob');
    const { engine } = bob.node;
    const send = engine.send.bind(engine);
    // Before Bob's real call, send a forged replay in Ann's name, with the same ballot.
    engine.send = (outgoing) => {
      const text = new TextDecoder().decode(outgoing.data as Uint8Array);
      if (!text.includes('"type":"calls"')) return send(outgoing);
      engine.send = send;
      const from = { id: 'ann', instance: `${instancePrefixOf('ann')}page`, user: 'ann' };
      const calls = [{ id: 1, name: 'sign', from, time: Date.now() }];
      forge(bob.node, { type: 'replay', ballot: JSON.parse(text)[1].ballot, calls });
      return send(outgoing);
    };
    await bob.actions.sign();
    expect(bob.value).toEqual(expected);
  });

  test.concurrent('D33a: calls that change nothing leave little for the next server to load', async (context) => {
    const { expect } = context;
    const site = await start(context);
    const bob = await site.visit('bob');
    const send = vi.spyOn(bob.node.engine, 'send');
    await bob.actions.add('kept');
    const sent = send.mock.calls.map(([{ data }]) => new TextDecoder().decode(data as Uint8Array));
    const [, { ballot }] = JSON.parse(sent.find((text) => text.includes('"calls"')) as string);

    const junk = junkOf(50_000);
    const from = { id: 'bob', instance: `${instancePrefixOf('bob')}page`, user: 'bob' };
    const calls = [
      { id: 1, name: 'add', from, time: Date.now(), error: junk, isWaiting: true },
      { id: 2, name: 'add', from, time: Date.now(), input: junk, fingerprint: NO_CHANGE },
    ];
    forge(bob.node, { type: 'replay', ballot, calls });
    await expect(bob.actions.fail(junk, { final: true })).rejects.toThrow('Failed');
    await bob.actions.ignore(junk, { final: true });
    expect(await site.ask('errors')).toEqual([]);
    await bob.node.leave();

    await site.deploy();
    expect((await site.visit('cat')).value).toEqual(['kept']);
    expect(await site.ask('longestParsed')).toBeLessThan(16 * 1024);
  });

  test.concurrent('D30: trustMembers must be a boolean', async (context) => {
    const site = await start(context);
    await site.deploy({ TRUST: '"yes"' });
    context.expect(await site.ask('stored')).toMatch(/^TypeError.*trustMembers must be/);
  });

  test.concurrent("D27: a member who causes one fault after another does not flood the server's log", async (context) => {
    const { expect } = context;
    const site = await start(context);
    const bob = await site.visit('bob');
    for (let count = 0; count < 20; count++) await bob.actions.failLater();
    await bob.actions.addLater(1);
    await expect.poll(() => bob.value).toEqual(['timer']);
    expect(await site.ask('errors')).toEqual(['timer-failed']);
  });
}
