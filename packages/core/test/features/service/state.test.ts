import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { service } from '../../../src/features/service/index.ts';
import { Payloads } from '../../../src/features/service/protocol/payload.ts';
import { type SharedState, state } from '../../../src/features/service/state.ts';
import type { Term } from '../../../src/node/term.ts';
import { type Simulation, simulate } from '../../../src/testing/simulator/simulate.ts';
import { ENGINES, faultsOf, intercept, settle, watch } from './simulated-service.ts';

type Feed = { readonly items: readonly string[] };

describe.each(ENGINES)('state over the %s engine', (engine) => {
  function bench(nodes = 3) {
    const feeds = new Map<string, SharedState<Feed>>();
    const terms = new Map<string, Term>();
    const sim = simulate({
      engine,
      seed: 1,
      nodes,
      jitter: false,
      started: (node) => {
        feeds.set(node.id, state<Feed>(node, 'feed', { items: [] }));
        void node.leadership.lead((term) => void terms.set(node.id, term)).catch(() => undefined);
      },
    });
    const feed = (id: string) => feeds.get(id) as SharedState<Feed>;
    const set = (id: string, ...items: string[]) => feed(id).set(terms.get(id) as Term, { items });
    const values = () => sim.running.map((id) => feed(id).value.items.join());
    return { sim, feed, set, values, terms };
  }

  it("L9: the leader's value replicates to every member, including late joiners", async () => {
    const { sim, feed, set, values } = bench();
    await sim.run(5000);
    let changes = -1; // the first call is immediate
    const stop = feed('n2').subscribe(() => {
      changes += 1;
    });
    set('n1', 'a');
    await sim.run(200);
    expect(values()).toEqual(['a', 'a', 'a']);
    expect(changes).toBe(1);
    stop();
    sim.add('n4');
    await sim.run(3000);
    expect(values()).toEqual(['a', 'a', 'a', 'a']);
    expect(changes).toBe(1);
  });

  it('L9: a value that cannot be decoded is dropped, and the next one arrives', async () => {
    const { sim, set, values } = bench(2);
    await sim.run(5000);
    set('n1', 'a');
    const unpack = vi.spyOn(Payloads.prototype, 'unpack');
    onTestFinished(() => unpack.mockRestore());
    unpack.mockImplementation(() => {
      throw new Error('undecodable');
    });
    await sim.run(200);
    unpack.mockRestore();
    expect(faultsOf(sim, 'n2')).toContain('invalid-value');
    set('n1', 'b');
    await sim.run(200);
    expect(values()).toEqual(['b', 'b']);
  });

  it('subscribe() passes the current value, and then each new one', async () => {
    const { sim, feed, set } = bench();
    await sim.run(5000);
    set('n1', 'a');
    await sim.run(200);
    const seen: unknown[] = [];
    for (const id of ['n1', 'n2']) feed(id).subscribe((value) => seen.push([id, value.items]));
    await sim.run(200);
    expect(seen.splice(0)).toEqual([
      ['n1', ['a']],
      ['n2', ['a']],
    ]);
    set('n1', 'b');
    await sim.run(200);
    expect(seen).toEqual([
      ['n1', ['b']],
      ['n2', ['b']],
    ]);
    expect(() => feed('n1').subscribe(1 as never)).toThrow(
      'subscribe(): listener must be a function',
    );
  });

  it('L9: the next leader continues from the newest value', async () => {
    const { sim, feed, set, values } = bench();
    await sim.run(5000);
    set('n1', 'a');
    await sim.run(200);
    sim.crash('n1');
    await sim.runUntil(() => sim.node('n2').leadership.isSelf);
    await sim.run(100);
    set('n2', ...feed('n2').value.items, 'b');
    await sim.run(500);
    expect(values()).toEqual(['a,b', 'a,b']);
    sim.restart('n1');
    await sim.run(5000);
    expect(values()).toEqual(['a,b', 'a,b', 'a,b']);
  });

  it('L9: a leader that missed the newest value learns it from the others', async () => {
    const { sim, set, values } = bench();
    await sim.run(5000);
    sim.pause('n2');
    set('n1', 'a');
    await sim.run(500);
    sim.crash('n1');
    sim.resume('n2');
    await sim.run(20_000);
    expect(values()).toEqual(['a', 'a']);
  });

  it('L9: set() requires an active term and a serializable value', async () => {
    const { sim, feed, set, values, terms } = bench();
    await sim.run(5000);
    set('n1', 'a');
    const old = terms.get('n1') as Term;
    expect(() => feed('n2').set(old, { items: [] })).toThrow('has ended');
    expect(() => feed('n1').set(old, { items: [() => 1] } as never)).toThrow(
      'value.items.0 cannot be sent',
    );
    void sim.node('n1').leadership.transfer('n2');
    await sim.run(2000);
    expect(() => set('n1', 'late')).toThrow('has ended');
    sim.pause('n2');
    await sim.run(30_000);
    sim.resume('n2');
    // The node does not know yet that it was replaced, so the value is held and then rolled back.
    set('n2', 'later');
    await sim.run(5000);
    expect(() => set('n2', 'too late')).toThrow('has ended');
    expect(values()).toEqual(['a', 'a', 'a']);
  });

  it('L9: only one value is in flight per follower, and the last one arrives', async () => {
    const { sim, feed, set } = bench();
    await sim.run(5000);
    const seen: string[] = [];
    feed('n3').addEventListener('change', () => seen.push(feed('n3').value.items.join()));
    sim.pause('n3');
    for (let count = 1; count <= 100; count += 1) {
      set('n1', `${count}`);
      await sim.run(8);
    }
    sim.resume('n3');
    await sim.run(5000);
    expect(seen).toEqual(['1', '100']);
  });

  it('L9: idle states send nothing', async () => {
    const { sim, set } = bench();
    await sim.run(5000);
    set('n1', 'a');
    await sim.run(2000);
    const packets = sim.ids.map((id) => intercept(sim, id));
    await sim.run(60_000);
    expect(packets.flat()).toEqual([]);
  });

  it.each(['leave', 'resign'])(
    'L9: a value set just before %s() survives packet loss',
    async (how) => {
      const { sim, set, values } = bench();
      await sim.run(5000);
      intercept(sim, 'n1', (packet) => (sim.now < 5300 ? null : packet));
      set('n1', 'last');
      if (how === 'leave') sim.leave('n1');
      else void sim.node('n1').leadership.resign();
      await sim.run(5000);
      expect(new Set(values())).toEqual(new Set(['last']));
    },
  );

  it('L14: set() holds its value while the term is unconfirmed', async () => {
    const { sim, feed, set } = bench(1);
    await sim.run(5000);
    const seen: string[] = [];
    feed('n1').addEventListener('change', () => seen.push(feed('n1').value.items.join()));
    sim.pause('n1');
    await sim.run(3000);
    sim.resume('n1');
    set('n1', 'a');
    set('n1', ...feed('n1').value.items, 'b');
    expect(seen).toEqual([]);
    await sim.run(2000);
    expect(seen).toEqual(['a,b']);
  });

  it('L14: a leader whose only follower crashed keeps writing', async () => {
    const { sim, feed, set } = bench(2);
    await sim.run(5000);
    let changes = 0;
    feed('n1').addEventListener('change', () => changes++);
    sim.crash('n2');
    for (let second = 1; second <= 30; second += 1) {
      await sim.run(1000);
      set('n1', `${second}`);
      expect(changes).toBe(second);
    }
  });

  it('L14: a lead() callback whose set() throws runs again in the next term', async () => {
    const { sim, feed, values } = bench(2);
    const call = watch(
      sim.node('n1').leadership.lead(async (term) => {
        await sim.sleep(6000, { node: 'n1' });
        feed('n1').set(term, { items: ['done'] });
      }),
    );
    await sim.run(4000);
    sim.freeze('n1');
    await sim.run(5000);
    sim.thaw('n1');
    await sim.run(1000);
    expect(values()).toEqual(['', '']);
    sim.leave('n2');
    await sim.run(20_000);
    expect([call(), ...values()]).toEqual(['pending', 'done']);
  });

  it('L14: work can save its result while a handover waits for it', async () => {
    const { sim, set, values, terms } = bench(2);
    await sim.run(5000);
    terms.get('n1')?.signal.addEventListener('abort', () => set('n1', 'checkpoint'));
    await settle(sim, sim.node('n1').leadership.transfer('n2'));
    expect(values()).toEqual(['checkpoint', 'checkpoint']);
  });

  it('L14: a failed handover gives work that had returned a usable term again', async () => {
    const { sim, set, values } = bench(2);
    sim.node('n2').leadership.setCandidacy(false);
    await sim.run(5000);
    const error = await settle(sim, sim.node('n1').leadership.transfer('n2'));
    expect(error).toMatchObject({ code: 'transfer-failed' });
    set('n1', 'a');
    await sim.run(500);
    expect(values()).toEqual(['a', 'a']);
  });

  /** `n1` has set 5, and `n2` now leads without ever having used a state. */
  async function withUnawareLeader() {
    const sim = simulate({ engine, seed: 1, nodes: 3, jitter: false });
    const first = state(sim.node('n1'), 'n', 0);
    const job = new AbortController();
    watch(sim.node('n1').leadership.lead((term) => first.set(term, 5), { signal: job.signal }));
    await sim.run(5000);
    job.abort();
    await settle(sim, sim.node('n1').leadership.transfer('n2'));
    await sim.run(1000);
    return { sim, first, leader: sim.node('n2') };
  }

  it('L15: a leader that declares a state late recovers it before its work runs', async () => {
    const { sim, first, leader } = await withUnawareLeader();
    const late = state(leader, 'n', 0);
    void leader.leadership.lead((term) => late.set(term, late.value + 1));
    await settle(
      sim,
      service(leader, 's', (term) => ({ add: () => late.set(term, late.value + 1) })).add(),
    );
    await sim.run(500);
    expect(first.value).toBe(7);
  });

  it('L15: a factory that declares a state sees its recovered value', async () => {
    const { sim, leader } = await withUnawareLeader();
    const api = service(leader, 's', () => {
      const { value } = state(leader, 'n', 0);
      return { initial: () => value };
    });
    expect(await settle(sim, api.initial())).toBe(5);
  });

  it('L15: overwriting a value that has not arrived yet is reported', async () => {
    const { sim, first, leader } = await withUnawareLeader();
    void leader.leadership.lead((term) => state(leader, 'n', 0).set(term, 1));
    await sim.run(1000);
    expect([first.value, faultsOf(sim, 'n2')]).toEqual([1, ['internal-error']]);
  });

  it('L16: ready() resolves with the value even if the leader uses no states', async () => {
    const { sim } = await withUnawareLeader();
    const late = state(sim.node('n3'), 'n', 0);
    expect(
      await settle(
        sim,
        late.ready().then(() => late.value),
      ),
    ).toBe(5);
  });

  it('L16: ready() waits for the value, its signal, or the end of the node', async () => {
    const { sim, feed, set } = bench();
    await sim.run(5000);
    set('n1', 'a');
    sim.add('n4');
    expect(
      await settle(
        sim,
        feed('n4')
          .ready()
          .then(() => feed('n4').value),
      ),
    ).toEqual({ items: ['a'] });
    sim.add('n5');
    const waits = [feed('n5').ready(), feed('n5').ready({ signal: AbortSignal.abort('stop') })].map(
      watch,
    );
    sim.leave('n5');
    await sim.run(2000);
    expect(waits.map((wait) => wait())).toEqual(['left', 'stop']);
  });

  it("L16: a caller sees a method's set() by the time its call resolves", async () => {
    const { sim, feed, set } = bench();
    const [, api] = sim.ids.map((id) =>
      service(sim.node(id), 's', () => ({
        add: (item: string) => set(id, ...feed(id).value.items, item),
      })),
    );
    const calls = [...'abcdef'].map((item) =>
      api?.add(item).then(() => feed('n2').value.items.includes(item)),
    );
    expect(await settle(sim, Promise.all(calls))).toEqual(Array(6).fill(true));
  });

  it('L9: 1,024 states replicate, and one more is rejected', async () => {
    const { sim, terms } = bench(2);
    await sim.run(5000);
    const declare = (id: string) =>
      Array.from({ length: 1023 }, (_, n) => state(sim.node(id), `${n}`, 0));
    for (const one of declare('n1')) one.set(terms.get('n1') as Term, 1);
    sim.add('n3');
    await sim.run(3000);
    expect([...declare('n2'), ...declare('n3')].every(({ value }) => value === 1)).toBe(true);
    expect(() => state(sim.node('n1'), 'extra', 0)).toThrow(/"extra".*at most 1024 states/);
  });

  it('L9: is the same object for the same name', () => {
    const { sim, feed } = bench(1);
    expect(state((sim as Simulation).node('n1'), 'feed', null)).toBe(feed('n1'));
  });
});

it('L9: a member that was cut off catches up', async () => {
  const sim = simulate({ seed: 1, nodes: 3 });
  const feeds = new Map(sim.ids.map((id) => [id, state(sim.node(id), 'feed', 0)]));
  for (const id of sim.ids) {
    void sim.node(id).leadership.lead(async (term) => {
      while (!term.signal.aborted) {
        const feed = feeds.get(id) as SharedState<number>;
        if (term.isValid()) feed.set(term, feed.value + 1);
        await sim.sleep(1000, { node: id });
      }
    });
  }
  await sim.run(5000);
  sim.net.partition([['n1', 'n2'], ['n3']]);
  await sim.run(60_000);
  sim.net.heal();
  await sim.run(30_000);
  const values = [...feeds.values()].map(({ value }) => value);
  expect(Math.max(...values) - Math.min(...values)).toBeLessThanOrEqual(1);
});
