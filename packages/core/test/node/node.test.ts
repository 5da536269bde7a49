import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { DoyenError } from '../../src/base/error.ts';
import { highestId } from '../../src/engines/mesh/machine/election/strategy.ts';
import type { Transport } from '../../src/transport/transport.ts';
import { MemoryCluster } from './memory-cluster.ts';
import { settle } from './virtual-platform.ts';

function codeOf(promise: Promise<unknown>): Promise<unknown> {
  return promise.then(
    () => 'resolved',
    (error: unknown) => (error instanceof DoyenError ? error.code : error),
  );
}

describe('a node', () => {
  it('Y8a: removes each listener whose signal aborts, even after garbage collection', async () => {
    const { node } = new MemoryCluster().add('a');
    const controller = new AbortController();
    const calls: string[] = [];
    for (const name of ['first', 'second'])
      node.addEventListener('memberleave', () => calls.push(name), { signal: controller.signal });
    node.dispatchEvent(new Event('memberleave'));
    // A WeakRef keeps its target until the current task ends.
    await setImmediate();
    setFlagsFromString('--expose-gc');
    runInNewContext('gc')();
    controller.abort();
    node.addEventListener('memberleave', () => calls.push('late'), { signal: controller.signal });
    node.dispatchEvent(new Event('memberleave'));
    expect(calls).toEqual(['first', 'second']);
  });

  it('E9: is ready, and leads, as soon as it knows that it is alone', async () => {
    const cluster = new MemoryCluster();
    const { node } = cluster.add('a');
    expect([node.state, node.leadership.epoch, node.leadership.current]).toEqual([
      'joining',
      0,
      null,
    ]);
    await cluster.pass(10);
    await node.ready();
    expect([node.state, node.leadership.isSelf, node.leadership.epoch]).toEqual([
      'joined',
      true,
      1,
    ]);
    expect(node.members.map(({ id, link }) => [id, link])).toEqual([['a', 'self']]);
    expect(node.members).toBe(node.members);
    expect(node.instance).toMatch(/^[0-9a-z]{16}$/);
  });

  it('E9: leads alone after joinGraceMs if discovery never completes', async () => {
    const cluster = new MemoryCluster();
    const silent: Transport = {
      start: () => undefined,
      send: () => 'dropped',
      close: async () => undefined,
    };
    const { node } = cluster.add('a', { transport: silent, joinGraceMs: 500 });
    await cluster.pass(499);
    expect(node.state).toBe('joining');
    await cluster.pass(200);
    expect(node.leadership.isSelf).toBe(true);
  });

  it('E1, E5: agrees with the others on the oldest', async () => {
    const testNodes = await new MemoryCluster().of('c', 'b', 'a');
    expect(testNodes.map(({ node }) => node.leadership.current?.id)).toEqual(['c', 'c', 'c']);
    expect(testNodes.map(({ node }) => node.members.map(({ id }) => id).join())).toEqual([
      'a,b,c',
      'a,b,c',
      'a,b,c',
    ]);
    expect(testNodes.map(({ node }) => node.leadership.isSelf)).toEqual([true, false, false]);
  });

  it('M3: propagates its metadata to other members', async () => {
    const cluster = new MemoryCluster();
    const [a, b] = await cluster.of('a', 'b');
    const meta = { color: 'red' };
    const seen: unknown[] = [];
    b?.node.addEventListener('memberupdate', ({ member }) => seen.push(member.meta));
    a?.node.setMeta(meta);
    meta.color = 'blue';
    await cluster.pass(2000);
    expect(seen).toEqual([{ color: 'red' }]);
    expect(() => a?.node.setMeta('x'.repeat(1023))).toThrow(
      new RangeError('setMeta(): meta must be at most 1024 bytes of JSON, got 1025'),
    );
    expect(() => a?.node.setMeta(() => 1)).toThrow(TypeError);
  });

  it('M7, E7: memberleave fires first, and a successor is elected without suspicion', async () => {
    const cluster = new MemoryCluster();
    const [a, b] = await cluster.of('a', 'b');
    if (!a || !b) throw new Error('two nodes were asked for');
    const log: string[] = [];
    b.node.addEventListener('membersuspect', () => log.push('suspect'));
    b.node.addEventListener('memberleave', ({ member, reason }) => {
      log.push(`memberleave ${member.id} ${reason}`);
      expect(b.node.members.map(({ id }) => id)).toEqual(['b']);
    });
    b.node.leadership.addEventListener('change', ({ leader, reason, epoch }) => {
      log.push(`change ${leader?.id} ${reason} ${epoch}`);
    });
    const before = b.node.leadership.epoch;
    const left = a.node.leave();
    await cluster.pass(50);
    await left;
    expect(a.node.state).toBe('left');
    expect(log).toEqual([
      'memberleave a leave',
      `change undefined leave ${before}`,
      `change b elected ${before + 1}`,
    ]);
  });

  it('M7: leave() is idempotent, and later calls have no effect', async () => {
    const cluster = new MemoryCluster();
    const { node } = cluster.add('a');
    await cluster.pass(10);
    const states: string[] = [];
    node.addEventListener('statechange', ({ state }) => states.push(state));
    const calls = [node.leave(), node.leave(), node[Symbol.asyncDispose]()];
    await cluster.pass(2000);
    await Promise.all(calls);
    node.setMeta(1);
    node.leadership.setCandidacy(true);
    expect(node.channel('x').send('b', new Uint8Array(1))).toBe('dropped');
    expect(await codeOf(node.leadership.lead(() => undefined))).toBe('left');
    expect(await codeOf(node.leadership.waitForLeader())).toBe('left');
    await node.leadership.resign();
    expect([states, node.state, node.leadership.isSelf]).toEqual([['left'], 'left', false]);
    expect(cluster.platform.timerCount).toBe(0);
  });

  it('M7: lead() rejects as soon as the state is left', async () => {
    const cluster = new MemoryCluster();
    const { node } = cluster.add('a');
    await cluster.pass(10);
    const answers: Promise<unknown>[] = [];
    const ask = (): void => void answers.push(codeOf(node.leadership.lead(() => undefined)));
    node.addEventListener('statechange', ({ state }) => {
      expect(state).toBe('left');
      ask();
      queueMicrotask(ask);
    });
    await node.leave();
    ask();
    expect(await Promise.all(answers)).toEqual(['left', 'left', 'left']);
  });

  it('M7: an unacknowledged leave completes after one second', async () => {
    const cluster = new MemoryCluster();
    const [a, b] = await cluster.of('a', 'b');
    b?.transport.crash();
    let hasLeft = false;
    void a?.node.leave().then(() => {
      hasLeft = true;
    });
    await cluster.pass(900);
    expect(hasLeft).toBe(false);
    await cluster.pass(200);
    expect(hasLeft).toBe(true);
  });

  it('leaving while joining rejects ready() with code left', async () => {
    const cluster = new MemoryCluster();
    const { node } = cluster.add('a');
    const ready = codeOf(node.ready());
    void node.leave();
    await cluster.pass(1100);
    expect(await ready).toBe('left');
    expect(await codeOf(node.ready({ signal: AbortSignal.abort('no') }))).toBe('no');
    await expect(node.ready({ signal: 5 as never })).rejects.toThrow(
      'signal must be an AbortSignal',
    );
  });

  it('reports a fault when its transport does not close', async () => {
    const cluster = new MemoryCluster();
    const transport: Transport = {
      start: (handler) => handler.discovery(0),
      send: () => 'dropped',
      close: () => new Promise(() => undefined),
    };
    const { node } = cluster.add('a', { transport });
    const faults: string[] = [];
    node.addEventListener('fault', ({ code }) => faults.push(code));
    const left = node.leave();
    await cluster.pass(2000);
    await left;
    expect(faults).toEqual(['transport-failed']);
  });

  it('is not created when its transport fails to start', () => {
    const cluster = new MemoryCluster();
    const transport: Transport = {
      start: () => {
        throw new DoyenError('unsupported', 'no such thing here');
      },
      send: () => 'dropped',
      close: async () => undefined,
    };
    expect(() => cluster.add('a', { transport })).toThrow('no such thing here');
    expect(cluster.platform.timerCount).toBe(0);
  });

  it('E12: reports an election mismatch and waits', async () => {
    const cluster = new MemoryCluster();
    const { node: first } = cluster.add('a');
    await cluster.pass(1000);
    const { node } = cluster.add('b', { election: highestId() });
    const codes: string[] = [];
    for (const one of [first, node]) {
      one.addEventListener('fault', ({ code }) => codes.push(`${one.id} ${code}`));
    }
    await cluster.pass(10_000);
    expect(codes.sort()).toEqual(['a election-mismatch', 'b election-mismatch']);
    expect([first.leadership.isSelf, node.leadership.current]).toEqual([true, null]);
    await first.leave();
    await cluster.pass(5000);
    expect(node.leadership.isSelf).toBe(true);
  });
});

describe('the page lifecycle', () => {
  it('B2, W4: pagehide leaves synchronously', async () => {
    const cluster = new MemoryCluster();
    const [a, b] = await cluster.of('a', 'b');
    if (!a || !b) throw new Error('two nodes were asked for');
    const epoch = b.node.leadership.epoch;
    a.report('pagehide');
    expect([a.node.state, a.node.leadership.isSelf]).toEqual(['left', false]);
    await cluster.pass(10);
    expect([b.node.leadership.current?.id, b.node.leadership.epoch]).toEqual(['b', epoch + 1]);
    expect(cluster.platform.timerCount).toBe(1);
  });

  it('B2, E8: freeze hands over leadership, and the node resumes as a follower', async () => {
    const cluster = new MemoryCluster();
    const [a, b] = await cluster.of('a', 'b');
    if (!a || !b) throw new Error('two nodes were asked for');
    const reasons: string[] = [];
    void a.node.leadership.lead(async ({ signal }) => {
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      reasons.push(signal.reason.code);
      throw signal.reason;
    });
    void b.node.leadership.lead(() => undefined);
    a.transport.freeze();
    expect([a.node.leadership.isSelf, a.node.leadership.current]).toEqual([false, null]);
    await cluster.pass(3000);
    expect(b.node.leadership.isSelf).toBe(true);
    a.transport.thaw();
    await cluster.pass(1000);
    expect(a.node.leadership.current?.id).toBe('b');
    expect(reasons).toEqual(['frozen']);
  });

  it('B2: a frozen node can leave', async () => {
    const cluster = new MemoryCluster();
    const { node, report } = cluster.add('a');
    await cluster.pass(10);
    report('freeze');
    const left = node.leave();
    await cluster.pass(1000);
    await left;
    expect(node.state).toBe('left');
  });
});

describe('leadership', () => {
  it('E13, Q10: transfer() drains work, then hands over to the named member', async () => {
    const cluster = new MemoryCluster();
    const [a, b, c] = await cluster.of('a', 'b', 'c');
    if (!a || !b || !c) throw new Error('three nodes were asked for');
    const log: string[] = [];
    for (const { node } of [a, c]) {
      void node.leadership.lead(async ({ signal }) => {
        log.push(`${node.id} begins`);
        await new Promise((resolve) => signal.addEventListener('abort', resolve));
        await settle();
        log.push(`${node.id} ends ${signal.reason.code}`);
      });
    }
    const transferred = a.node.leadership.transfer('c');
    await cluster.pass(500);
    await transferred;
    expect(log).toEqual(['a begins', 'a ends transferred', 'c begins']);
    expect(b.node.leadership.current?.id).toBe('c');
    await cluster.pass(20_000);
    expect(b.node.leadership.current?.id).toBe('c');
  });

  it('E13: a transfer to a dead member fails, and the leader keeps leading', async () => {
    const cluster = new MemoryCluster();
    const [a, b] = await cluster.of('a', 'b');
    if (!a || !b) throw new Error('two nodes were asked for');
    const epochs: number[] = [];
    void a.node.leadership.lead(({ epoch, signal }) => {
      epochs.push(epoch);
      return new Promise((resolve) => signal.addEventListener('abort', () => resolve()));
    });
    const { epoch } = a.node.leadership;
    b.transport.crash();
    const transferred = codeOf(a.node.leadership.transfer('b'));
    await cluster.pass(10_000);
    expect(await transferred).toBe('transfer-failed');
    expect([a.node.leadership.isSelf, a.node.leadership.epoch]).toEqual([true, epoch]);
    expect(epochs).toEqual([epoch, epoch]);
  });

  it('E13: after resign() another leads', async () => {
    const cluster = new MemoryCluster();
    const [a, b] = await cluster.of('a', 'b');
    if (!a || !b) throw new Error('two nodes were asked for');
    await a.node.leadership.resign();
    await cluster.pass(1000);
    expect(a.node.leadership.current?.id).toBe('b');
  });

  it('E13: a node that joined with candidate: false never leads, until it is made a candidate', async () => {
    const cluster = new MemoryCluster();
    const page = cluster.add('page', { candidate: false });
    await cluster.pass(5000);
    expect([page.node.state, page.node.leadership.epoch]).toEqual(['joined', 0]);
    const worker = cluster.add('worker');
    await cluster.pass(5000);
    expect(page.node.leadership.current?.id).toBe('worker');
    void worker.node.leave();
    await cluster.pass(5000);
    expect(page.node.leadership.current).toBe(null);
    page.node.leadership.setCandidacy(true);
    await cluster.pass(1000);
    expect(page.node.leadership.isSelf).toBe(true);
  });

  it('E8, M9: after a stall, isSelf is false before any event fires', async () => {
    const cluster = new MemoryCluster();
    const [a] = await cluster.of('a', 'b');
    expect(a?.node.leadership.isSelf).toBe(true);
    cluster.platform.stall(3000);
    expect(a?.node.leadership.isSelf).toBe(false);
  });

  it('Q7: confirm() and ensure() ask the members', async () => {
    const cluster = new MemoryCluster();
    const [a] = await cluster.of('a', 'b');
    const outcomes: unknown[] = [];
    void a?.node.leadership.lead(async (term) => {
      outcomes.push(term.isValid(500), term.isValid(60_000));
      await term.confirm();
      await term.ensure(1000);
      outcomes.push(await codeOf(term.ensure(60_000)));
    });
    await cluster.pass(8000);
    expect(outcomes).toEqual([true, false, 'leadership-lost']);
  });

  it('E14: minEpoch is awaited before the first claim, and the epoch starts above it', async () => {
    const cluster = new MemoryCluster();
    let answer = (_epoch: number): void => undefined;
    const { node } = cluster.add('a', {
      minEpoch: () =>
        new Promise((resolve) => {
          answer = resolve;
        }),
    });
    await cluster.pass(4000);
    expect(node.leadership.epoch).toBe(0);
    answer(41);
    await cluster.pass(1000);
    expect([node.leadership.isSelf, node.leadership.epoch]).toEqual([true, 42]);
  });

  it.each([
    ['rejects', () => Promise.reject(new Error('no store'))],
    ['throws', () => JSON.parse('{')],
    ['gives no epoch', () => Promise.resolve(-1)],
    ['takes longer than 5 s', () => new Promise<number>(() => undefined)],
  ])(
    'E14: a minEpoch callback that %s makes the node ineligible and raises a fault',
    async (_how, minEpoch) => {
      const cluster = new MemoryCluster();
      const { node } = cluster.add('a', { minEpoch });
      const faults: string[] = [];
      node.addEventListener('fault', ({ code }) => faults.push(code));
      await cluster.pass(20_000);
      expect(faults).toEqual(['callback-failed']);
      expect([node.leadership.current, node.state]).toEqual([null, 'joined']);
    },
  );
});

describe('channels', () => {
  it('return dropped when a broadcast has no recipients', async () => {
    const { node } = new MemoryCluster().add('a');
    expect(node.channel('work').broadcast(Uint8Array.of(1))).toBe('dropped');
  });

  it('carry messages between members, tagged with the epoch when sent in a term', async () => {
    const cluster = new MemoryCluster();
    const [a, b] = await cluster.of('a', 'b');
    if (!a || !b) throw new Error('two nodes were asked for');
    const seen: unknown[] = [];
    b.node.channel('work').addEventListener('message', ({ from, data, epoch }) => {
      seen.push([from.id, [...data], epoch]);
    });
    expect(a.node.channel('work').send('b', Uint8Array.of(1))).toBe('sent');
    expect(a.node.channel('work').send('stranger', Uint8Array.of(1))).toBe('dropped');
    const { epoch } = a.node.leadership;
    void a.node.leadership.lead((term) => {
      expect(term.channel('work').broadcast(Uint8Array.of(2))).toBe('sent');
    });
    await cluster.pass(10);
    expect(seen).toEqual([
      ['a', [1], 0],
      ['a', [2], epoch],
    ]);
  });

  it('M11: overflow on a channel without listeners fires a dropped event', async () => {
    const cluster = new MemoryCluster();
    const [a, b] = await cluster.of('a', 'b');
    if (!a || !b) throw new Error('two nodes were asked for');
    const lost: unknown[] = [];
    b.node.addEventListener('dropped', ({ channel, from, sizeBytes }) => {
      lost.push([channel, from.id, sizeBytes]);
    });
    b.node.channel('work').addEventListener('dropped', () => lost.push('on the channel'));
    for (let count = 0; count < 3; count += 1) {
      a.node.channel('work').broadcast(new Uint8Array(100_000));
    }
    await cluster.pass(10);
    expect(lost).toEqual(['on the channel', ['work', 'a', 100_000]]);
  });

  it('X1, E4: a message of an older term is dropped with a stale event', async () => {
    const cluster = new MemoryCluster();
    const [a, b] = await cluster.of('a', 'b');
    if (!a || !b) throw new Error('two nodes were asked for');
    const seen: unknown[] = [];
    const channel = b.node.channel('work');
    channel.addEventListener('message', () => seen.push('message'));
    channel.addEventListener('stale', ({ from, epoch }) => seen.push([from.id, epoch]));
    const { epoch } = a.node.leadership;
    let sendLate = (): void => undefined;
    void a.node.leadership.lead((term) => {
      sendLate = () => term.channel('work').broadcast(Uint8Array.of(1));
    });
    await a.node.leadership.resign();
    await cluster.pass(1000);
    sendLate();
    await cluster.pass(10);
    expect(seen).toEqual([['a', epoch]]);
  });
});
