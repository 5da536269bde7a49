// Providers that are destroyed while their edits are on the way through the leader.
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import * as Y from 'yjs';
import { CHANNEL, decode } from '../../src/socket/messages.ts';
import { SimulatedOffice, textOf } from './simulated-office.ts';

const warn = vi.spyOn(console, 'warn');
beforeEach(() => void warn.mockReset().mockImplementation(() => undefined));

/** Returns a function that says whether the browser would prompt before an unload. */
function stubUnload(): () => boolean {
  const page = new EventTarget();
  vi.stubGlobal('addEventListener', page.addEventListener.bind(page));
  vi.stubGlobal('removeEventListener', page.removeEventListener.bind(page));
  vi.stubGlobal('window', page);
  onTestFinished(() => void vi.unstubAllGlobals());

  return () => {
    const event = new Event('beforeunload', { cancelable: true });
    // Node's `returnValue` is read-only.
    page.dispatchEvent(Object.defineProperty(event, 'returnValue', { writable: true }));
    return event.defaultPrevented;
  };
}

describe.each(['y-websocket', 'hocuspocus'] as const)('%s', (protocol) => {
  /** The leader and the author have a document open, in which some text has been deleted. */
  async function start() {
    const office = new SimulatedOffice({ protocol });
    const room = protocol === 'hocuspocus' ? 'other' : 'doc';
    const saved = { doc: await office.document(room) };
    saved.doc.getText('text').insert(0, 'deleted');
    saved.doc.getText('text').delete(0, 7);

    await office.openAll('leader');
    const author = office.open('author', { room });
    await office.sim.run(3000);
    const ownSockets = () => office.network.ends.filter(({ tab }) => tab === 'author');
    return { office, sim: office.sim, author, saved, ownSockets, wouldPrompt: stubUnload() };
  }

  it.each([
    ['crashes', 0],
    ['crashes', 20],
    ['hangs', 0],
    ['hangs', 1000],
    ['prints', 1000],
  ] as const)('Y44: edits arrive if the leader %s, %i ms before the exit', async (fault, ms) => {
    const { office, sim, author, saved, wouldPrompt } = await start();
    if (fault === 'crashes') office.crash('leader');
    else if (fault === 'hangs') sim.pause('leader');
    else office.print('leader');

    author.write('a');
    await sim.run(ms);
    author.write('b');
    author.destroy();
    await sim.run(700);
    expect([textOf(saved), wouldPrompt(), warn.mock.calls]).toEqual(['ab', false, []]);
    expect(office.network.open.filter(({ tab }) => tab === 'author')).toEqual([]);
  });

  it('Y44: an ordinary exit opens no connection, and needs no new message', async () => {
    const { office, sim, author, saved, wouldPrompt } = await start();
    const types = new Set<string | undefined>();
    const channel = sim.node('leader').channel(CHANNEL);
    channel.addEventListener('message', ({ data }) => types.add(decode(data)?.type));
    const count = office.network.ends.length;

    for (const letter of 'abc') {
      await sim.run(400);
      author.write(letter);
      expect(wouldPrompt()).toBe(false);
    }
    author.destroy();
    expect(wouldPrompt()).toBe(false);
    await sim.run(5000);

    expect([textOf(saved), office.network.ends.length]).toEqual(['abc', count]);
    // A leader of the previous release would ignore any other request, and confirm nothing.
    expect([...types].sort()).toEqual(['attach', 'detach', 'write']);
  });

  it.each(['nothing', 'earlier'])(
    'Y44, Y45: a reader who has typed %s gets no prompt and no connection',
    async (typed) => {
      const { sim, author, ownSockets, wouldPrompt } = await start();
      if (typed === 'earlier') author.write('a');
      await sim.run(200);

      sim.pause('leader');
      await sim.run(1000);
      expect(wouldPrompt()).toBe(false);
      author.destroy();
      await sim.run(1000);
      expect([ownSockets(), wouldPrompt()]).toEqual([[], false]);
    },
  );

  it('Y45: the page prompts from the silence of its leader until the failover ends', async () => {
    const { sim, author, saved, wouldPrompt } = await start();
    sim.pause('leader');
    author.write('a');
    await sim.run(700);
    expect(wouldPrompt()).toBe(true);

    await sim.runUntil(() => !wouldPrompt());
    await sim.run(50);
    expect(textOf(saved)).toBe('a');
  });

  it('Y44a: a page that was paused after the exit sends nothing, and says so', async () => {
    const { office, sim, author, ownSockets } = await start();
    office.print('leader');
    author.write('a');
    author.destroy();
    sim.pause('author');
    await sim.run(60_000);
    sim.resume('author');
    await sim.runUntil(() => warn.mock.calls.length > 0);

    expect(ownSockets()).toEqual([]);
    expect(warn.mock.calls.join()).toContain('page was paused');
  });

  it('Y44a: edits are sent again only once, and a failure is logged', async () => {
    const { office, sim, author, ownSockets, wouldPrompt } = await start();
    office.serve = () => undefined;
    office.print('leader');
    author.write('a');
    author.destroy();
    await sim.run(2000);
    expect(wouldPrompt()).toBe(true);

    await sim.run(60_000);
    expect([ownSockets().map(({ readyState }) => readyState), wouldPrompt()]).toEqual([[3], false]);
    expect(warn.mock.calls.join()).toContain('not accepted');
  });

  it('Y44: edits arrive at a server that ignores frames while it checks the login', async () => {
    const { office, sim, author, saved } = await start();
    const { serve } = office;
    // Hocuspocus keeps such frames itself.
    if (protocol === 'y-websocket') office.serve = (end) => setTimeout(() => serve(end), 200);
    office.print('leader');
    author.write('a');
    author.destroy();
    await sim.run(1000);
    expect(textOf(saved)).toBe('a');
  });

  it('Y44a: a socket that the server has closed sends nothing again', async () => {
    const { office, sim, author, wouldPrompt } = await start();
    const count = office.network.ends.length;
    author.write('a');
    office.network.drop();
    await sim.run(40);
    author.destroy();
    await sim.run(30);
    expect([office.network.ends.length, wouldPrompt()]).toEqual([count, false]);
  });

  it('Y44: edits arrive that a slow tab has sent to a connection that was replaced', async () => {
    const { office, sim, author, saved } = await start();
    sim.pause('author');
    // Hocuspocus replaces its connection only for a document that has been closed on it.
    const first = office.open('third', { room: protocol === 'hocuspocus' ? 'third' : 'doc' });
    await sim.run(500);
    first.destroy();
    office.open('third', { room: first.room, doc: new Y.Doc() });
    await sim.run(1800);

    sim.resume('author');
    author.write('a');
    author.destroy();
    await sim.run(1000);
    expect(textOf(saved)).toBe('a');
  });
});
