import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  combine,
  type JoinOptions,
  join,
  MemoryNetwork,
  memory,
  type Transport,
} from '../../src/index.ts';
import { faults } from '../../src/testing/faults.ts';
import { broadcastChannel } from '../../src/transport/index.ts';
import { websocket } from '../../src/transport/websocket/index.ts';

const USED = new TypeError(
  'join(): this transport, or one inside it, has already been used. Create a new one for each join().',
);

async function enter(transport: Transport, options: Partial<JoinOptions> = {}) {
  const node = await join({ cluster: 'one-join', transport, ...options });
  onTestFinished(() => node.leave());
  return node;
}

function custom() {
  return { start: vi.fn(), send: () => 'dropped' as const, close: vi.fn(async () => undefined) };
}

/** An application's own wrapper, which `join()` cannot look inside. */
function wrap(inner: Transport): Transport {
  return {
    start: (handler, options) => inner.start(handler, options),
    send: (peer, bytes, lane) => inner.send(peer, bytes, lane),
    close: () => inner.close(),
  };
}

const BUILT_IN = Object.entries({
  'memory()': () => memory(),
  'broadcastChannel()': () => broadcastChannel({ locks: null }),
  'websocket()': () => websocket({ secret: 'none' }),
  'combine()': () => combine(custom()),
  'faults()': () => faults(custom()),
});

describe('a transport serves one join()', () => {
  it.each([...BUILT_IN, ['a custom transport', custom] as const])(
    'M28: refuses %s for another cluster, and after leave()',
    async (_name, create) => {
      const transport = create();
      const first = await enter(transport);
      await expect(enter(transport, { cluster: 'another' })).rejects.toThrow(USED);

      await first.leave();
      await expect(enter(transport)).rejects.toThrow(USED);
    },
  );

  it.each(BUILT_IN)('M28: refuses a used %s inside a new custom wrapper', async (_name, create) => {
    const transport = create();
    await enter(wrap(transport));
    await expect(enter(wrap(transport))).rejects.toThrow(USED);
  });

  it('M28: refuses the second of two simultaneous calls', async () => {
    const transport = custom();
    const outcomes = await Promise.allSettled([enter(transport), enter(transport)]);
    expect(outcomes).toMatchObject([{ status: 'fulfilled' }, { reason: USED }]);
  });

  it('M28: the first node still meets new members', async () => {
    const network = new MemoryNetwork();
    const transport = combine(memory({ network }));
    await enter(transport, { id: 'first', startedAt: 1 });
    await expect(enter(transport)).rejects.toThrow(USED);

    const other = await enter(memory({ network }));
    expect((await other.leadership.waitForLeader()).id).toBe('first');
  });

  it('M28a: combining a custom wrapper of a used transport does not close that transport', async () => {
    const inner = custom();
    const used = faults(inner);
    await enter(used);
    await expect(enter(combine(custom(), wrap(used)))).rejects.toThrow(USED);
    expect(inner.close).not.toHaveBeenCalled();
  });

  it('M28a: a refused combination starts, closes and uses up none of its parts', async () => {
    const [fresh, used] = [custom(), custom()];
    await enter(combine(used));
    await expect(enter(combine(fresh, faults(combine(used))))).rejects.toThrow(USED);

    await enter(fresh);
    for (const { start, close } of [fresh, used]) {
      expect(start).toHaveBeenCalledOnce();
      expect(close).not.toHaveBeenCalled();
    }
  });

  it.each<[string, Partial<JoinOptions>, string]>([
    ['an invalid cluster', { cluster: '' }, 'cluster'],
    ['too much meta', { meta: { text: 'x'.repeat(100_000) } }, 'meta'],
    ['an aborted signal', { signal: AbortSignal.abort(new Error('unmounted')) }, 'unmounted'],
  ])('M28a: a call with %s leaves the transport unused', async (_name, options, message) => {
    const transport = custom();
    await expect(enter(transport, options)).rejects.toThrow(message);

    await enter(transport);
    expect(transport.start).toHaveBeenCalledOnce();
  });

  it('M28a: a call that is aborted in the same tick, as in StrictMode, can be repeated', async () => {
    const transport = custom();
    const mount = new AbortController();
    const first = enter(transport, { signal: mount.signal });
    mount.abort('unmounted');

    const outcomes = await Promise.allSettled([first, enter(transport)]);
    expect(outcomes).toMatchObject([{ reason: 'unmounted' }, { status: 'fulfilled' }]);
  });

  it('combine() finds a duplicate at any depth', () => {
    const transport = custom();
    expect(() => combine(transport, combine(faults(transport)))).toThrow('passed twice');
  });
});
