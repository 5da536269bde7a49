import { SERVER_ID } from '@doyen/core/internal';
import { type Simulation, simulate } from '@doyen/core/testing';
import { describe, expect, it } from 'vitest';
import { MemoryJournals } from '../../../core/src/store/memory-journal.ts';
import type { SimPlatform } from '../../../core/src/testing/simulator/sim-platform.ts';
import { type ActionContext, replicated } from '../../src/replicated/index.ts';
import { drive } from './room.ts';
import { codesOf, MiB, range } from './story.ts';

const initial = { title: 'Untitled', count: 0, items: [] as { text: string; at: number }[] };
type Board = typeof initial;
const ACTIONS = {
  rename(board: Board, title: string) {
    board.title = title;
  },
  add(board: Board, text: string, call: ActionContext) {
    board.items.push({ text, at: call.firstRunAt });
  },
  /** Declines by throwing. */
  claim(board: Board, text: string, call: ActionContext) {
    if (board.items.some((item) => item.text === text)) throw new Error('Taken');
    ACTIONS.add(board, text, call);
  },
  /** Declines by returning early. */
  ensure(board: Board, text: string, call: ActionContext) {
    if (!board.items.some((item) => item.text === text)) ACTIONS.add(board, text, call);
  },
  remove(board: Board, text: string) {
    board.items = board.items.filter((item) => item.text !== text);
  },
  sign(board: Board, _input: undefined, call: ActionContext) {
    ACTIONS.add(board, `by ${call.from.user}`, call);
  },
  read: ({ items }: Board) => items.map(({ text }) => text),
  count: (board: Board, _padding?: string) => ++board.count,
};
const textsOf = ({ items }: { items: readonly { text: string }[] }) =>
  items.map(({ text }) => text);

/**
 * A board that Bob hosts, unless it has a server. A page's id is its device, followed by a tab's
 * number.
 */
async function office(hasServer: boolean, hasStore = false) {
  const sim = simulate({ seed: 1, nodes: 0 });
  sim.net.latency([20, 20]);
  const disks: Record<string, MemoryJournals> = {};
  const writes: Record<string, number> = {};
  const code = { actions: ACTIONS, version: 0, edit: (entry: string) => entry };
  const open = (id: string) => {
    const device = id.replace(/\d+$/, '');
    const node = sim.ids.includes(id) ? sim.restart(id) : sim.add(id, { device });
    const disk = disks[device] ?? new MemoryJournals();
    disks[device] = disk;
    const delay = () => new Promise<void>((end) => node.engine.platform.timer(end, 1));
    const journal = (key: string) => {
      const handle = disk.open(key, (_, operation) => delay().then(operation));
      const append = handle.append.bind(handle);
      return Object.assign(handle, {
        append(entry: string) {
          writes[id] = (writes[id] ?? 0) + 1;
          return append(code.edit(entry));
        },
      });
    };
    Object.defineProperty(node.engine, 'topology', {
      value: { ...node.engine.topology, journal, hasStore },
    });
    const state = replicated(node, 'board', initial, {
      actions: code.actions,
      version: code.version,
      overwrite: ['count'],
    });
    if (id !== SERVER_ID) state.openAsRoom({ isPublic: true, hasServer });
    const undone: unknown[] = [];
    state.addEventListener('rollback', ({ calls, isTruncated }) => {
      for (const { input, error } of calls)
        undone.push(`${input}: ${Object(error).code ?? Object(error).message}`);
      if (isTruncated) undone.push('truncated');
    });
    return Object.assign(state, { undone });
  };
  if (hasServer) open(SERVER_ID);
  await sim.run(1000);
  const bob = open('bob');
  await drive(sim, bob.actions.add('old'));
  open('cat');
  const ann = open('ann');
  await drive(sim, ann.ready());
  // The first renewal of a copy is a write of its own.
  await sim.run(12_000);
  const cutOff = () => sim.net.partition([sim.ids.filter((id) => id.startsWith('ann'))]);
  const reconnect = async () => {
    sim.net.heal();
    await sim.run(15_000);
  };
  /** Makes calls on Ann's page without a network, and crashes it. */
  const loseWith = async (act: () => unknown) => {
    cutOff();
    act();
    await sim.run(350);
    sim.crash('ann');
    sim.net.heal();
    await sim.run(5000);
  };
  const returnOnline = async () => {
    const next = open('ann');
    await reconnect();
    return next;
  };
  return { sim, open, code, writes, ann, bob, cutOff, reconnect, loseWith, returnOnline };
}

const errorOf = (call: Promise<unknown>) => call.then(String, (error: Error) => error);

describe.each([
  ['without a server', false],
  ['with a server', true],
])('a waiting call %s', (_, hasServer) => {
  it('R38: survives a crash, and shows on the next page before it has a host', async () => {
    const { sim, open, ann, bob, cutOff, reconnect, loseWith } = await office(hasServer);
    await loseWith(() => [ann.actions.add('a'), ann.actions.sign(), ann.actions.rename('Mine')]);
    cutOff();
    const next = open('ann');
    await sim.run(100);
    const texts = ['old', 'a', 'by ann'];
    expect([next.status, next.pending, textsOf(next.preview)]).toEqual(['connecting', 3, texts]);
    void next.actions.add('b');
    await reconnect();
    expect([textsOf(bob.value), bob.value.title]).toEqual([[...texts, 'b'], 'Mine']);
    expect([next.pending, next.undone]).toEqual([0, []]);
  });

  it('R38: is saved as soon as the page is hidden, even by a later listener', async () => {
    const { sim, ann, bob, cutOff, returnOnline } = await office(hasServer);
    cutOff();
    void ann.actions.add('a');
    sim.hide('ann');
    void ann.actions.add('b');
    await sim.run(30);
    sim.crash('ann');
    await returnOnline();
    expect(textsOf(bob.value)).toEqual(['old', 'a', 'b']);
  });

  describe.each(['pagehide', 'freeze'] as const)('in the last task before %s', (event) => {
    const end = (sim: Simulation, id: string) => {
      const node = sim.node(id);
      (node.engine.platform as SimPlatform).lifecycle(event);
      // The node has already left, but the simulator's checks expect every departure to go through
      // leave().
      if (event === 'pagehide') void node.leave();
      else sim.pause(id);
    };

    it.each(['ann', 'bob'] as const)(
      'R38f: of %s reaches the others, and runs once',
      async (id) => {
        const { sim, open, reconnect, ...pages } = await office(hasServer);
        void errorOf(pages[id].actions.count());
        end(sim, id);
        await sim.run(15_000);
        expect(pages[id === 'ann' ? 'bob' : 'ann'].value.count).toBe(1);
        if (event === 'freeze') sim.crash(id);
        const next = open(id);
        await reconnect();
        expect([next.value.count, next.pending, next.undone]).toEqual([1, 0, []]);
      },
    );
  });

  it.each([false, true])(
    'R38g: overtakes an unfinished write when its page freezes, unless it has a store (%s)',
    async (hasStore) => {
      const { sim, writes, ann, bob, cutOff, returnOnline } = await office(hasServer, hasStore);
      cutOff();
      void ann.actions.add('a');
      sim.hide('ann');
      await sim.run(0);
      const started = writes['ann'] ?? 0;
      void ann.actions.add('b');
      sim.freeze('ann');
      expect(writes['ann']).toBe(started + (hasStore ? 0 : 1));
      sim.resume('ann');
      void ann.actions.add('c');
      await sim.run(400);
      expect(codesOf(sim, 'ann', 'fault')).toEqual([]);
      sim.crash('ann');
      await returnOnline();
      expect(textsOf(bob.value)).toEqual(['old', 'a', 'b', 'c']);
    },
  );

  it('R38f: is in the very first write of a page that unloads before it has connected', async () => {
    const { sim, open, code, cutOff } = await office(hasServer);
    sim.crash('ann');
    const next = open('ann');
    cutOff();
    await sim.run(100);
    const entries: string[] = [];
    code.edit = (entry) => {
      entries.push(entry);
      return entry;
    };
    void errorOf(next.actions.add('last words'));
    sim.freeze('ann');
    await sim.run(0);
    expect(entries[0]).toContain('last words');
  });

  it('R38: runs once, although the host ran it and two tabs open together', async () => {
    const { sim, open, ann, bob, reconnect } = await office(hasServer);
    for (const from of sim.ids) if (from !== 'ann') sim.net.cut(from, 'ann', { oneWay: true });
    void ann.actions.count();
    await sim.run(400);
    expect([bob.value.count, ann.pending]).toEqual([1, 1]);
    sim.net.partition([['ann']]);
    void ann.actions.count();
    await sim.run(400);
    sim.crash('ann');
    const tabs = [open('ann1'), open('ann2')];
    await reconnect();
    expect([bob, ...tabs].map(({ preview }) => preview.count)).toEqual([2, 2, 2]);
    expect(tabs.flatMap(({ undone }) => undone)).toEqual([]);
  });

  it('R38: survives more reloads during one wait than a device has copies', async () => {
    const { sim, open, bob, cutOff, returnOnline } = await office(hasServer);
    cutOff();
    for (const at of range(40)) {
      const page = open('ann');
      await sim.run(50);
      void page.actions.add(`${at}`);
      await sim.run(400);
      expect([page.isReady, codesOf(sim, 'ann', 'fault')]).toEqual([false, []]);
    }
    await returnOnline();
    expect(textsOf(bob.value)).toEqual(['old', ...range(40).map(String)]);
  });

  it('R38: all of a long run of calls show on the next page', async () => {
    const { sim, open, ann, cutOff, loseWith } = await office(hasServer);
    await loseWith(() => range(300).map(() => ann.actions.count()));
    cutOff();
    const next = open('ann');
    await sim.run(100);
    expect(next.preview.count).toBe(300);
  });

  it("R38a: never overwrites a colleague's later change, unless overwrite lists it", async () => {
    const { sim, ann, bob, loseWith, returnOnline } = await office(hasServer);
    await loseWith(() => [ann.actions.rename('Monday'), ann.actions.count()]);
    await drive(sim, Promise.all([bob.actions.rename('Tuesday'), bob.actions.count()]));
    const next = await returnOnline();
    expect(next.value).toMatchObject({ title: 'Tuesday', count: 2 });
    expect([next.undone, bob.undone]).toEqual([['Monday: conflict'], []]);
  });

  it('R38a: keeps that check if the next page carries on alone', async () => {
    const { sim, open, ann, bob, cutOff, reconnect, loseWith } = await office(hasServer);
    await loseWith(() => ann.actions.rename('Monday'));
    await drive(sim, bob.actions.rename('Tuesday'));
    cutOff();
    const next = open('ann');
    await sim.run(8000);
    expect(next.value.title).toBe('Monday');
    await reconnect();
    expect([next.value.title, next.undone]).toEqual(['Tuesday', ['Monday: conflict']]);
  });

  it('R38a: does not conflict with the earlier calls that it builds on', async () => {
    const { sim, ann, bob, cutOff, returnOnline } = await office(hasServer);
    cutOff();
    for (const call of [ann.actions.add, ann.actions.rename, ann.actions.remove]) {
      void call('a');
      await sim.run(500);
    }
    sim.crash('ann');
    const next = await returnOnline();
    expect([textsOf(bob.value), bob.value.title, next.undone]).toEqual([['old'], 'a', []]);
  });

  it('R38a: is reported if it throws, or has an effect that its preview did not show', async () => {
    const { sim, ann, bob, loseWith, returnOnline } = await office(hasServer);
    const { claim, ensure, rename, remove } = ann.actions;
    await loseWith(() => [
      claim('new'),
      claim('old'),
      ensure('old'),
      rename('Untitled'),
      remove('absent'),
    ]);
    const changes = [bob.actions.add('new'), bob.actions.remove('old'), bob.actions.rename('B')];
    await drive(sim, Promise.all(changes));
    const next = await returnOnline();
    expect([textsOf(next.value), next.value.title]).toEqual([['new'], 'B']);
    const conflicts = ['old: conflict', 'old: conflict', 'Untitled: conflict'];
    expect(next.undone).toEqual(['new: Taken', ...conflicts]);
  });

  it('R38a: is reported if the host declined it, and the answer never arrived', async () => {
    const { sim, ann, bob, returnOnline } = await office(hasServer);
    for (const from of sim.ids) if (from !== 'ann') sim.net.cut(from, 'ann', { oneWay: true });
    await drive(sim, Promise.all([bob.actions.add('a'), bob.actions.add('b')]));
    void ann.actions.claim('a');
    void ann.actions.ensure('b');
    await sim.run(400);
    sim.crash('ann');
    expect((await returnOnline()).undone).toEqual(['a: Taken', 'b: conflict']);
  });

  it('R38a: is reported if its action no longer exists', async () => {
    const { open, code, ann, loseWith, returnOnline } = await office(hasServer);
    await loseWith(() => [ann.actions.ensure('gone'), ann.actions.add('kept')]);
    const { ensure: _removed, ...actions } = ACTIONS;
    code.actions = actions as typeof ACTIONS;
    for (const id of ['bob', 'cat', ...(hasServer ? [SERVER_ID] : [])]) open(id);
    const next = await returnOnline();
    expect([textsOf(next.value), next.undone]).toEqual([['old', 'kept'], ['gone: not-found']]);
  });

  it('R38b: gets no conflict check while its page stays open', async () => {
    const { sim, ann, bob, cutOff, reconnect } = await office(hasServer);
    cutOff();
    const call = ann.actions.rename('Ann');
    await drive(sim, bob.actions.rename('Bob'));
    await sim.run(1000);
    await reconnect();
    await call;
    expect([bob.value.title, ann.undone]).toEqual(['Ann', []]);
  });

  it('R38b: settles on its own page if a sibling tab has submitted it', async () => {
    const { sim, open, ann, bob, reconnect } = await office(hasServer);
    const reloaded = open('ann');
    sim.net.partition([['ann']]);
    await sim.run(50);
    const call = reloaded.actions.count();
    await sim.run(400);
    open('ann1');
    sim.net.partition([['ann']]);
    await sim.run(3000);
    expect([bob.value.count, ann.value.count]).toEqual([1, 0]);
    await reconnect();
    expect([await call, reloaded.pending, bob.value.count]).toEqual([1, 0, 1]);
  });

  it('R38c: leaves the copy when it is aborted or times out', async () => {
    const { sim, open, bob, cutOff, returnOnline } = await office(hasServer);
    cutOff();
    const ann = open('ann');
    await sim.run(50);
    const controller = new AbortController();
    const early = errorOf(ann.actions.add('early', { timeoutMs: 100 }));
    const late = errorOf(ann.actions.add('late', { timeoutMs: 600 }));
    void errorOf(ann.actions.add('aborted', { signal: controller.signal }));
    void ann.actions.add('kept');
    await sim.run(1000);
    controller.abort();
    await sim.run(350);
    sim.crash('ann');
    expect(String(await early)).toContain('did not run');
    expect(String(await late)).toContain('may still take effect');
    const next = await returnOnline();
    expect([textsOf(bob.value), next.undone]).toEqual([['old', 'kept'], []]);
  });

  it('R38c: is kept by leave(), however recent it is', async () => {
    const { sim, ann, bob, cutOff, returnOnline } = await office(hasServer);
    cutOff();
    sim.leave('ann');
    await sim.run(900);
    const error = errorOf(ann.actions.add('a'));
    await sim.run(2000);
    expect(await error).toMatchObject({ code: 'left' });
    expect(String(await error)).toContain('may still take effect');
    await returnOnline();
    expect(textsOf(bob.value)).toEqual(['old', 'a']);
  });

  it('R38c: is deleted by forget()', async () => {
    const { sim, ann, bob, cutOff, returnOnline } = await office(hasServer);
    cutOff();
    void errorOf(ann.actions.add('a'));
    await sim.run(1000);
    await drive(sim, ann.forget());
    await returnOnline();
    expect(textsOf(bob.value)).toEqual(['old']);
  });

  it('R38d: costs no write if it settles soon, and otherwise at most one per 300 ms', async () => {
    const { sim, ann, writes, cutOff } = await office(hasServer);
    const start = writes['ann'] ?? 0;
    await drive(sim, ann.actions.count());
    await sim.run(1000);
    expect(writes['ann']).toBe(start + 1);
    cutOff();
    for (const _ of range(150)) {
      void errorOf(ann.actions.count(undefined, { timeoutMs: 1000 }));
      await sim.run(20);
    }
    expect(Number(writes['ann']) - start - 1).toSatisfy((count) => count >= 9 && count <= 10);
  });

  it('R38d: beyond the bound of the backlog, there is one fault and the rest is saved', async () => {
    const { sim, open, ann, cutOff } = await office(hasServer);
    cutOff();
    for (const _ of range(8)) {
      void ann.actions.count('x'.repeat(MiB - 1000));
      await sim.run(400);
    }
    expect(codesOf(sim, 'ann', 'fault')).toEqual(['storage-failed']);
    const next = open('ann');
    await sim.run(100);
    expect([textsOf(next.value), next.preview.count]).toEqual([['old'], 6]);
  });

  it('R38d: is skipped with a fault if it is damaged', async () => {
    const { sim, code, ann, bob, loseWith, returnOnline } = await office(hasServer);
    code.edit = (entry) => entry.replace('"name":"rename"', '"name":7');
    await loseWith(() => [ann.actions.add('a'), ann.actions.rename('x'), ann.actions.add('b')]);
    await returnOnline();
    expect([textsOf(bob.value), bob.value.title]).toEqual([['old', 'a', 'b'], 'Untitled']);
    expect(codesOf(sim, 'ann', 'fault')).toEqual(['storage-corrupt']);
  });
});

it("R38e: an older tab leaves a newer page's call for the newer code", async () => {
  const { sim, open, code, ann } = await office(true);
  code.version = 1;
  const newer = open('ann1');
  await sim.run(1000);
  void newer.actions.add('new').catch(() => undefined);
  await sim.run(1000);
  sim.leave('ann1');
  await sim.run(5000);
  await drive(sim, ann.actions.add('older'));
  await sim.run(5000);
  expect(textsOf(ann.value)).toEqual(['old', 'older']);
  const server = open(SERVER_ID);
  open('ann1');
  await sim.run(10_000);
  expect(textsOf(server.value)).toEqual(['old', 'older', 'new']);
});

describe('a final call', () => {
  const FINAL = { final: true };

  it('D26: waits through a deploy, and resolves once the server has run it', async () => {
    const { sim, open, ann } = await office(true);
    sim.crash(SERVER_ID);
    const call = ann.actions.claim('A1', FINAL);
    await sim.run(2000);
    const server = open(SERVER_ID);
    await drive(sim, call);
    expect([textsOf(server.value), ann.status]).toEqual([['old', 'A1'], 'connected']);
  });

  it('D26: rejects in an outage, holds up no other call, and never runs', async () => {
    const { sim, open, ann, bob } = await office(true);
    sim.crash(SERVER_ID);
    const sent = errorOf(ann.actions.claim('A1', FINAL));
    await drive(sim, ann.actions.add('behind'), 7000);
    expect(await sent).toMatchObject({ code: 'interrupted' });
    expect(String(await sent)).toContain('may have run');
    const unsent = await drive(sim, errorOf(bob.actions.claim('A2', FINAL)), 100);
    expect(unsent).toMatchObject({ code: 'interrupted' });
    expect(String(unsent)).toContain('did not run');
    const server = open(SERVER_ID);
    await sim.run(15_000);
    expect(textsOf(server.value)).toEqual(['old', 'behind']);
  });

  it('D26: reads only what the server has confirmed, as an outbox needs', async () => {
    const { sim, ann, bob, cutOff, reconnect } = await office(true);
    cutOff();
    await drive(sim, Promise.all([ann.actions.claim('A1'), bob.actions.claim('A1')]));
    await drive(sim, ann.actions.add('receipt'));
    const read = () => drive(sim, ann.actions.read(undefined, FINAL));
    await expect(read()).rejects.toMatchObject({ code: 'interrupted' });
    await reconnect();
    expect([await read(), ann.undone]).toEqual([['old', 'A1', 'receipt'], ['A1: Taken']]);
  });

  it('D26: is not saved', async () => {
    const { ann, bob, loseWith, returnOnline } = await office(true);
    await loseWith(() => [ann.actions.claim('A1', FINAL), ann.actions.add('a')]);
    const next = await returnOnline();
    expect([textsOf(bob.value), next.undone]).toEqual([['old', 'a'], []]);
  });

  it('D26: needs a server', async () => {
    const { sim, ann } = await office(false);
    await expect(ann.actions.claim('A1', FINAL)).rejects.toThrow(TypeError);
    await drive(sim, ann.actions.claim('A1', { final: false }));
  });
});
