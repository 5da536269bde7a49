// Members that have not got in.
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { readSnippet } from '../../../../../../../test-support/snippet.mjs';
import { SERVER_ID } from '../../../../../src/base/member.ts';
import { join, type TransportHandler } from '../../../../../src/index.ts';

/** A server and its links, which the test controls. */
function createWorld() {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const members: Member[] = [];
  /** Who runs the job now, and every start and overlap. */
  const jobs = { running: new Set<string>(), starts: [] as string[], overlaps: 0 };
  let linkCount = 0;

  interface Member {
    id: string;
    instance: string;
    handler: TransportHandler;
    isListed: boolean;
    links: Map<string, Member>;
  }

  async function start(id: string, { hasJob = true, ...options } = {}) {
    const member = { id, isListed: false, links: new Map() } as Member;
    const transport = {
      start: (handler, { instance }) => void Object.assign(member, { handler, instance }),
      send(key, bytes) {
        const other = member.links.get(key);
        setTimeout(() => other?.links.has(key) && other.handler.message(key, bytes), 40);
        return 'sent';
      },
      close: async () => undefined,
    };
    const node = await join({ cluster: 'jobs', id, transport, ...options });
    onTestFinished(() => void node.engine.leave());
    members.push(member);

    const [states, faults, fenced] = [[], [], vi.fn(async () => undefined)];
    node.addEventListener('statechange', ({ state }) => states.push(state));
    node.addEventListener('fault', ({ code }) => faults.push(code));
    const work = ({ signal }) => {
      jobs.overlaps += jobs.running.size;
      jobs.running.add(id);
      jobs.starts.push(id);
      signal.onabort = () => jobs.running.delete(id);
    };
    const lead = () => void node.leadership.lead(work, { fences: [{ open: fenced }] });
    if (hasJob) lead();
    return Object.assign(member, { node, states, faults, fenced, lead });
  }

  const othersOf = (member: Member) => members.filter((it) => it.isListed && it !== member);
  const isLinked = (a: Member, b: Member) => [...a.links.values()].includes(b);

  function list(): void {
    for (const member of members.filter(({ isListed }) => isListed)) {
      const others = othersOf(member);
      const listed = others.map(({ id, instance }) => ({ id, instance, isAway: false }));
      member.handler.discovery(others.filter((it) => !isLinked(member, it)).length, listed);
    }
  }

  function link(a: Member, b: Member, cost = 1): void {
    const key = `link ${++linkCount}`;
    a.links.set(key, b);
    b.links.set(key, a);
    for (const { handler } of [a, b]) handler.linkUp(key, { cost });
  }

  /** Lists a member, which connects to the others after `connectMs`. */
  function admit(member: Member, connectMs = 500): void {
    member.isListed = true;
    list();
    member.handler.lifecycle('admitted');
    setTimeout(() => {
      for (const other of othersOf(member)) if (!isLinked(member, other)) link(member, other);
      list();
    }, connectMs);
  }

  function deny(member: Member): void {
    member.isListed = false;
    member.handler.lifecycle('denied');
    for (const [key, other] of member.links) {
      for (const end of [member, other]) end.links.delete(key);
      for (const end of [member, other]) end.handler.linkDown(key, 'closed');
      other.handler.hint(key, 'away');
    }
    list();
  }

  const pass = (ms: number) => vi.advanceTimersByTimeAsync(ms);
  async function enter(id: string) {
    const member = await start(id);
    admit(member);
    await pass(2000);
    return member;
  }
  return { jobs, start, enter, admit, deny, link, pass };
}

describe('a newcomer that nothing answers', () => {
  it.each([8000, 11_500])('E9b: starts no job if it gets in after %d ms', async (ms) => {
    const { jobs, start, enter, admit, pass } = createWorld();
    await enter('ada');
    const bob = await start('bob');
    await pass(ms);
    expect([bob.node.state, bob.node.leadership.isSelf]).toEqual(['isolated', false]);
    expect(bob.faults).toEqual(['work-blocked']);

    admit(bob);
    await pass(20_000);
    expect([jobs.starts, bob.states]).toEqual([['ada'], ['joined', 'isolated', 'joined']]);
  });

  it('E9b: also waits if it calls lead() once it is ready', async () => {
    const { jobs, start, pass } = createWorld();
    const ada = await start('ada', { hasJob: false });
    void ada.node.ready().then(ada.lead);
    await pass(12_900);
    expect(jobs.starts).toEqual([]);
    await pass(200);
    expect([jobs.starts, ada.node.state]).toEqual([['ada'], 'isolated']);
  });

  it.each([
    ['has no job', { hasJob: false }, true],
    ['has set joinGraceMs', { joinGraceMs: 3000 }, true],
    ['is offline', {}, false],
  ])('E9b: leads after 3 s if it %s', async (_, options, onLine) => {
    vi.stubGlobal('navigator', { onLine });
    onTestFinished(() => void vi.unstubAllGlobals());
    const { start, pass } = createWorld();
    const { node, faults } = await start('ada', options);
    await pass(3100);
    expect([node.leadership.isSelf, node.state, faults]).toEqual([true, 'isolated', []]);
  });

  it('E9b, M10c: is not answered by a tab of its own browser', async () => {
    const { jobs, start, link, pass } = createWorld();
    const [ada, bob] = [await start('ada'), await start('bob')];
    link(ada, bob, 0);
    await pass(12_000);
    expect([jobs.starts, ada.node.state, bob.node.state]).toEqual([[], 'isolated', 'isolated']);
    await pass(2000);
    expect(jobs.starts).toEqual(['ada']);
  });

  it.each([0, 5000])(
    "M10c: waits until it is in, with the guide's code after %d ms",
    async (ms) => {
      const { jobs, start, admit, pass } = createWorld();
      const ada = await start('ada');
      await pass(ms);
      const line = readSnippet('docs/guide/devices.md', "!== 'isolated'");
      new Function('node', line)(ada.node);
      await pass(60_000);
      expect(jobs.starts).toEqual([]);

      admit(ada);
      await pass(1000);
      expect(jobs.starts).toEqual(['ada']);
    },
  );
});

it('M10c: a member without a route to an earlier one is isolated, but a survivor is not', async () => {
  const { start, enter, admit, deny, pass } = createWorld();
  const [ada, bob] = [await enter('ada'), await start('bob')];
  admit(bob, 30_000);
  await pass(20_000);
  expect([ada.node.state, bob.node.state]).toEqual(['joined', 'isolated']);

  await pass(15_000);
  deny(ada);
  await pass(30_000);
  expect(bob.states).toEqual(['joined', 'isolated', 'joined']);
});

it("M10c: a page that has lost its room's server is isolated, whatever the cause", async () => {
  const { start, link, deny, pass } = createWorld();
  const [page, server] = [await start('page'), await start(SERVER_ID, { hasJob: false })];
  link(page, server);
  page.handler.discovery(0, [{ id: SERVER_ID, instance: server.instance, isAway: false }]);
  await pass(5000);
  deny(server);
  await pass(5000);
  expect(page.states).toEqual(['joined', 'isolated']);
});

describe('a denied member', () => {
  it('J8: leads, but opens no fence and runs no job until it is admitted', async () => {
    const { jobs, start, admit, deny, pass } = createWorld();
    const ada = await start('ada');
    deny(ada);
    await pass(60_000);
    expect([jobs.starts, ada.fenced.mock.calls]).toEqual([[], []]);
    expect([ada.node.state, ada.node.leadership.isSelf]).toEqual(['isolated', true]);

    admit(ada);
    await pass(100);
    expect([jobs.starts, ada.node.state]).toEqual([['ada'], 'joined']);
  });

  it.each([
    ['ada', 1500],
    ['ada', 8000],
    ['ada', 40_000],
    ['bob', 1500],
    ['bob', 8000],
    ['bob', 40_000],
  ])('J8: %s starts no second job after %d ms', async (id, ms) => {
    for (const connectMs of [0, 300, 4000]) {
      const { jobs, enter, admit, deny, pass } = createWorld();
      const pair = { ada: await enter('ada'), bob: await enter('bob') };
      deny(pair[id]);
      await pass(ms);
      expect([pair[id].node.state, jobs.running.size]).toEqual(['isolated', 1]);
      expect(jobs.running).not.toContain(id);

      admit(pair[id], connectMs);
      await pass(15_000);
      expect([jobs.running.size, jobs.overlaps, pair[id].node.state]).toEqual([1, 0, 'joined']);
      // The member that runs the job keeps it, although a merge can restart it in a new term.
      expect(jobs.starts.slice(1)).not.toContain(id);
    }
  });

  it('J8: waits for a leader whose signaling socket is reconnecting', async () => {
    const { jobs, enter, admit, deny, pass } = createWorld();
    const [ada, bob] = [await enter('ada'), await enter('bob')];
    deny(ada);
    await pass(8000);
    admit(ada, 1500);
    ada.handler.discovery(0, [{ id: 'bob', instance: bob.instance, isAway: true }]);
    await pass(15_000);
    expect([jobs.overlaps, jobs.starts]).toEqual([0, ['ada', 'bob']]);
  });

  it('J8: waits for the merge for at most 10 s', async () => {
    const { jobs, enter, admit, deny, pass } = createWorld();
    const [, bob] = [await enter('ada'), await enter('bob')];
    deny(bob);
    await pass(30_000);
    admit(bob, 60_000);
    await pass(9900);
    expect(jobs.starts).toEqual(['ada']);
    await pass(200);
    expect(jobs.starts).toEqual(['ada', 'bob']);
  });

  it('J8: hands its job to a tab of its browser that is signed in', async () => {
    const { jobs, start, enter, link, pass } = createWorld();
    const [ada, bob] = [await enter('ada'), await start('bob')];
    link(ada, bob, 0);
    await pass(2000);
    ada.handler.lifecycle('denied');
    await pass(3000);
    expect([...jobs.running]).toEqual(['bob']);
  });

  it('J8a: keeps its job while it has a link over another transport', async () => {
    const { jobs, enter, pass } = createWorld();
    const [ada] = [await enter('ada'), await enter('bob')];
    ada.handler.lifecycle('denied');
    await pass(30_000);
    expect([jobs.starts, [...jobs.running], ada.node.state]).toEqual([['ada'], ['ada'], 'joined']);
  });
});
