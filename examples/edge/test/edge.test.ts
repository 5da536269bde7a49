import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { type DoyenNode, join, quorum } from '@doyen/core';
import { memoryStore } from '@doyen/core/store';
import { websocket } from '@doyen/core/websocket';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { WebSocket } from 'ws';
import { serve } from '../../serve.mjs';
import { Tabs } from '../../tabs.ts';
import { startPlatform } from '../platform.mjs';

const WITHIN = { timeout: 30_000 };

describe('a Durable Object', () => {
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-edge-'));
  let platform: Awaited<ReturnType<typeof startPlatform>>;
  const nodes: DoyenNode[] = [];

  beforeAll(async () => {
    platform = await startPlatform({ folder });
  });

  afterEach(async () => {
    await Promise.all(nodes.splice(0).map((node) => node.leave()));
  });

  afterAll(() => {
    platform.kill();
    rmSync(folder, { recursive: true });
  });

  const dial = (place: string) =>
    websocket({ url: `ws://127.0.0.1:${platform.port}/${place}`, WebSocket });

  const ask = async (place = ''): Promise<{ leader: string | null; members: string[] }> =>
    (await fetch(`http://127.0.0.1:${platform.port}/${place}`)).json() as never;

  const untilLed = (by: string, members: number) =>
    vi.waitUntil(
      () =>
        nodes.every(
          (node) => node.leadership.current?.id === by && node.members.length === members,
        ),
      WITHIN,
    );

  it('W8: leads Node processes and browsers, and rejoins after a restart', async () => {
    await vi.waitFor(async () => expect((await ask()).leader).toBe('edge'), WITHIN);
    nodes.push(await join({ cluster: 'devices', id: 'ada', transport: dial('') }));
    const site = await serve('edge', { port: 0 });
    const tabs = await Tabs.launch(`${site.local[0]}?port=${platform.port}`);
    try {
      const [page] = await tabs.open(1);
      await untilLed('edge', 3);
      const text = () => page?.locator('#leader').textContent();
      await vi.waitFor(async () => expect(await text()).toBe('edge leads.'), WITHIN);

      const { port } = platform;
      platform.kill();
      await vi.waitUntil(() => nodes[0]?.leadership.current?.id !== 'edge', WITHIN);
      platform = await startPlatform({ folder, port });
      await vi.waitFor(async () => {
        const { leader, members } = await ask();
        expect(members).toHaveLength(3);
        expect(leader).toBe(nodes[0]?.leadership.current?.id);
      }, WITHIN);
    } finally {
      await tabs.close();
      await site.close();
    }
  });

  it('Q2, W8: votes, so one of two devices can lead while the other is offline', async () => {
    const enter = async (id: string) => {
      const election = quorum({ voters: ['ada', 'bob', 'edge'] });
      const transport = dial('voter');
      nodes.push(await join({ cluster: 'voters', id, transport, election, store: memoryStore() }));
    };
    await enter('ada');
    await enter('bob');
    await vi.waitUntil(() => nodes.every(({ leadership }) => leadership.current), WITHIN);
    const { id } = nodes[0]?.leadership.current ?? {};
    expect(['ada', 'bob']).toContain(id);
    const at = nodes.findIndex((node) => node.id === id);
    const [leader] = nodes.splice(at, 1);
    await leader?.leave();
    await vi.waitUntil(() => nodes[0]?.leadership.isSelf, WITHIN);
    await vi.waitFor(async () => expect((await ask('voter')).leader).toBe(nodes[0]?.id), WITHIN);
  });
});
