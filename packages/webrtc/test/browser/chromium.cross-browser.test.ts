import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { type DoyenNode, join } from '@doyen/core';
import * as datachannel from 'node-datachannel/polyfill';
import type { Page } from 'playwright-core';
import { createServer } from 'vite';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';
import { ChromiumFixture } from '../../../../test-support/browsers/chromium-fixture.ts';
import type { Site } from '../../../../test-support/site.ts';
import { Recorder } from '../../../core/src/testing/contracts/recorder.ts';
import { webrtc } from '../../src/index.ts';
import type { TestMember, TestPage } from './app/main.ts';
import { APP, serveApp } from './serve-app.ts';

declare const page: TestPage;
declare const member: TestMember;

const DETECTION = { heartbeatIntervalMs: 500, suspicionMs: 8_000, minLeaderSuspicionMs: 1_000 };

describe('Chromium', () => {
  let site: Site;
  let chromium: ChromiumFixture;
  const nodes: DoyenNode[] = [];
  const children: ChildProcess[] = [];

  beforeAll(async () => {
    site = await serveApp();
    chromium = await ChromiumFixture.launch(site.origin);
  });

  afterAll(async () => {
    await chromium.close();
    await site.close();
  });

  async function clear(): Promise<void> {
    for (const child of children.splice(0)) child.kill('SIGKILL');
    await Promise.all(nodes.splice(0).map((node) => node.leave()));
    await chromium.closeTabs();
    expect(chromium.pageErrors.splice(0)).toEqual([]);
  }

  async function joinPage(id: string, startedAt: number, cluster: string): Promise<Page> {
    const tab = await chromium.openDevice();
    await tab.evaluate(
      async ({ signaling, ...options }) => {
        const node = await page.join({
          ...options,
          transport: page.webrtc({ signaling, secret: 'none' }),
        });
        page.nodes.push(node);
        // Wait for a leader before starting the next node, so that the first node always wins.
        await node.leadership.waitForLeader();
      },
      { id, startedAt, cluster, detection: DETECTION, signaling: site.signaling },
    );
    return tab;
  }

  async function joinNode(id: string, startedAt: number, cluster: string): Promise<DoyenNode> {
    const transport = webrtc({
      signaling: site.signaling,
      secret: 'none',
      rtc: datachannel,
      WebSocket,
    });
    const node = await join({ id, startedAt, cluster, transport, detection: DETECTION });
    nodes.push(node);
    await node.leadership.waitForLeader();
    return node;
  }

  /** Joins from a Node process and returns a function that kills it. */
  async function startPeer(options: object): Promise<() => void> {
    const given = JSON.stringify({
      ...options,
      detection: DETECTION,
      signaling: site.signaling,
    });
    const peer = fileURLToPath(new URL('peer.ts', import.meta.url));
    const child = spawn(process.execPath, ['--conditions=doyen-source', peer, given], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    children.push(child);
    await once(child.stdout, 'data');
    return () => child.kill('SIGKILL');
  }

  /** Starts a transport without a node in `tab`, and records its events. */
  function record(tab: Page, cluster: string, options: { iceTransportPolicy?: 'relay' } = {}) {
    return tab.evaluateHandle(
      ({ cluster, ...given }) => {
        const recorder = new page.Recorder();
        const self = { cluster, id: 'witness', instance: 'witness', signal: page.end.signal };
        page.webrtc({ secret: 'none', ...given }).start(recorder, self);
        return recorder;
      },
      { ...options, cluster, signaling: site.signaling },
    );
  }

  async function crash(tab: Page): Promise<void> {
    const crashed = new Promise((resolve) => tab.once('crash', resolve));
    const session = await tab.context().newCDPSession(tab);
    void session.send('Page.crash').catch(() => undefined);
    await crashed;
  }

  async function untilLeader(tab: Page, leader: string, memberCount: number): Promise<number> {
    await tab.waitForFunction(
      ([id, count]) => {
        const [node] = page.nodes;
        return node?.leadership.current?.id === id && node.members.length === count;
      },
      [leader, memberCount] as const,
      { timeout: 30_000, polling: 50 },
    );
    return tab.evaluate(() => page.nodes[0]?.leadership.epoch ?? 0);
  }

  async function untilNode(node: DoyenNode, leader: string, memberCount: number): Promise<void> {
    const isMet = () =>
      node.leadership.current?.id === leader && node.members.length === memberCount;
    await vi.waitUntil(isMet, { timeout: 30_000, interval: 50 });
  }

  describe('one test at a time', () => {
    afterEach(clear);

    it('W7: Node and Chromium elect one leader; Node leads, is killed, and is replaced', async () => {
      const killNode = await startPeer({ id: 'node', startedAt: 1, cluster: 'mixed' });
      const one = await joinPage('one', 2, 'mixed');
      const two = await joinPage('two', 3, 'mixed');
      const epoch = await untilLeader(one, 'node', 3);
      expect(await untilLeader(two, 'node', 3)).toBe(epoch);
      killNode();
      const next = await untilLeader(one, 'one', 2);
      expect(await untilLeader(two, 'one', 2)).toBe(next);
      expect(next).toBeGreaterThan(epoch);
    });

    it('W4: a page that unloads leaves cleanly without being suspected', async () => {
      const tab = await joinPage('tab', 1, 'goodbye');
      const witness = await joinPage('witness', 2, 'goodbye');
      await untilLeader(witness, 'tab', 2);
      const seen = await witness.evaluateHandle(() => {
        const events: string[] = [];
        page.nodes[0]?.addEventListener('membersuspect', () => events.push('suspect'));
        page.nodes[0]?.addEventListener('memberleave', ({ reason }) => events.push(reason));
        return events;
      });
      // Navigate instead of closing: under load, Chromium may kill a tab before its handlers run.
      await tab.goto('about:blank');
      await untilLeader(witness, 'witness', 1);
      expect(await seen.jsonValue()).toEqual(['leave']);
    });

    it('W7c: a Node member that is busy while the leader unloads replaces it without a timeout', async () => {
      const tab = await joinPage('tab', 1, 'missed');
      const node = await join({
        cluster: 'missed',
        transport: webrtc({
          signaling: site.signaling,
          secret: 'none',
          rtc: datachannel,
          WebSocket,
        }),
        detection: { ...DETECTION, suspicionMs: 60_000, minLeaderSuspicionMs: 60_000 },
      });
      nodes.push(node);
      await untilNode(node, 'tab', 2);
      await tab.evaluate(() => void setTimeout(() => location.assign('about:blank'), 100));
      // Blocks this thread, so that node-datachannel handles the close before the goodbye.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1_000);
      await expect.poll(() => node.leadership.current?.id, { timeout: 20_000 }).toBe(node.id);
    });

    it('W10: paused pages keep their link, whichever end offered it', async () => {
      const tabs = await Promise.all([chromium.openDevice(), chromium.openDevice()]);
      for (const [index, tab] of tabs.entries()) {
        const options = { cluster: 'paused', id: `tab-${index}`, signaling: site.signaling };
        await tab.evaluate((given) => page.start({ ...given, rtc: page.rtc }), options);
      }
      // A paused leader steps down (E8). Whichever tab leads,
      // equal answers mean that a call has crossed the link.
      const isAgreed = async () => {
        const [one, two] = await Promise.all(
          tabs.map((tab) => tab.evaluate(() => member.api.leaderId())),
        );
        return one === two;
      };
      const countConnections = () =>
        Promise.all(tabs.map((tab) => tab.evaluate(() => page.connections.made.length)));
      await expect.poll(isAgreed, { timeout: 30_000 }).toBe(true);
      const before = await countConnections();
      for (const tab of tabs) {
        const session = await tab.context().newCDPSession(tab);
        await session.send('Debugger.enable');
        const paused = new Promise((resolve) => session.once('Debugger.paused', resolve));
        await Promise.all([session.send('Debugger.pause'), paused]);
        await new Promise((resolve) => setTimeout(resolve, 4_000));
        await session.send('Debugger.resume');
        await expect.poll(isAgreed, { timeout: 30_000 }).toBe(true);
      }
      expect(await countConnections()).toEqual(before);
    });

    it('W4: a page drops its links in the back/forward cache and reconnects when restored', async () => {
      const tab = await joinPage('tab', 1, 'cache');
      const node = await joinNode('node', 2, 'cache');
      await untilNode(node, 'tab', 2);
      // Automated pages never enter the cache, so simulate its events.
      const tell = (type: string) =>
        tab.evaluate(
          (name) => dispatchEvent(new PageTransitionEvent(name, { persisted: true })),
          type,
        );
      const down = new Promise<void>((resolve) => {
        node.addEventListener('linkchange', () => resolve());
        node.addEventListener('memberleave', () => resolve());
      });
      await tell('pagehide');
      await down;
      await tell('pageshow');
      const isWhole = () => node.members.map(({ id, link }) => `${id} ${link}`).join();
      await expect.poll(isWhole, { timeout: 30_000 }).toBe('node self,tab direct');
      await tab.waitForFunction(() => page.nodes[0]?.members.length === 2);
    });

    it('W7: a Node process survives peers that close while it is sending', async () => {
      const tab = await chromium.openDevice();
      const options = { cluster: 'busy', signaling: site.signaling };
      const transport = webrtc({
        signaling: site.signaling,
        secret: 'none',
        rtc: datachannel,
        WebSocket,
      });
      const recorder = new Recorder();
      const { signal } = new AbortController();
      transport.start(recorder, { cluster: 'busy', id: 'node', instance: 'node', signal });
      const sending = setInterval(() => {
        for (const link of recorder.links) transport.send(link, Uint8Array.of(1), 'control');
      });
      onTestFinished(() => {
        clearInterval(sending);
        return transport.close();
      });
      for (let visit = 1; visit <= 30; visit += 1) {
        await tab.evaluate(async ({ cluster, signaling }) => {
          const visitor = page.webrtc({ signaling, secret: 'none' });
          const seen = new page.Recorder();
          const id = crypto.randomUUID();
          visitor.start(seen, { cluster, id, instance: id, signal: page.end.signal });
          await seen.until('a message', () => seen.of('message').length > 0, 30_000);
          await visitor.close();
        }, options);
        await recorder.until('the close', () => recorder.links.length === 0, 30_000);
      }
      expect(recorder.of('linkDown').length).toBeGreaterThanOrEqual(30);
    });

    it('W5: the cluster keeps working without the signaling server', async () => {
      const one = await joinPage('one', 1, 'alone');
      const two = await joinPage('two', 2, 'alone');
      const node = await joinNode('node', 3, 'alone');
      await untilNode(node, 'one', 3);
      await untilLeader(two, 'one', 3);
      await site.stopSignaling();
      try {
        await one.close();
        await untilLeader(two, 'two', 2);
        await untilNode(node, 'two', 2);
      } finally {
        site.startSignaling();
      }
      const late = await joinPage('late', 4, 'alone');
      await untilLeader(late, 'two', 3);
    });

    it('W3: tabs exchange 5 MB and ordered small messages on both lanes', async () => {
      const one = await joinPage('one', 1, 'bulk');
      const two = await joinPage('two', 2, 'bulk');
      await Promise.all([untilLeader(one, 'one', 2), untilLeader(two, 'one', 2)]);
      const received = two.evaluate(
        () =>
          new Promise<number[]>((resolve) => {
            const lengths: number[] = [];
            page.nodes[0]?.channel('bulk').addEventListener('message', ({ data }) => {
              lengths.push(data.length);
              if (lengths.length === 4) resolve(lengths);
            });
          }),
      );
      await two.evaluate(() => undefined);
      await one.evaluate(() => {
        const channel = page.nodes[0]?.channel('bulk');
        for (const length of [1, 5_000_000, 2, 3]) channel?.send('two', new Uint8Array(length));
      });
      expect(await received).toEqual([1, 5_000_000, 2, 3]);
    });

    it('W13: the relay policy without a TURN server reports it, and sends no address', async () => {
      await joinPage('tab', 1, 'relay');
      const tab = await chromium.openDevice();
      const frames: string[] = [];
      tab.on('websocket', (socket) =>
        socket.on('framesent', ({ payload }) => frames.push(String(payload))),
      );
      const recorder = await record(tab, 'relay', { iceTransportPolicy: 'relay' });
      await expect.poll(() => frames.join(), { timeout: 30_000 }).toContain('a=ice-ufrag');
      // A direct link on loopback would open well within this time.
      await new Promise((resolve) => setTimeout(resolve, 500));
      expect(frames.join()).not.toContain('typ ');
      expect(await recorder.evaluate((seen) => seen.of('linkUp'))).toEqual([]);
      expect(await recorder.evaluate((seen) => seen.of('fault')[0])).toMatchObject({
        code: 'ice-servers-failed',
        message: expect.stringContaining('no TURN server'),
      });
    });

    it("W7: Vite's own dev server needs no shims either", async () => {
      const server = await createServer({
        ...APP,
        server: { host: '127.0.0.1', port: 0, ws: false },
      });
      await server.listen();
      const tab = await chromium.openDevice();
      try {
        await tab.goto(server.resolvedUrls?.local[0] ?? '');
        await tab.waitForFunction(() => 'page' in globalThis);
        const isTransport = await tab.evaluate(
          () => typeof page.webrtc({ signaling: 'ws://127.0.0.1:9/v1', secret: 'none' }).start,
        );
        expect(isTransport).toBe('function');
      } finally {
        await server.close();
      }
    });
  });

  // ICE takes 17 s to fail, so these tests run concurrently, each with its own `expect`.
  describe.concurrent('crashed tabs', () => {
    afterAll(clear);

    it('W4: a crashed tab is replaced before its link fails', async ({ expect }) => {
      const tab = await joinPage('tab', 1, 'crash');
      const witness = await chromium.openDevice();
      const events = await witness.evaluateHandle(
        async ({ signaling, ...options }) => {
          const seen: string[] = [];
          const transport = page.webrtc({ signaling, secret: 'none' });
          const start = transport.start.bind(transport);
          transport.start = (handler, self) => {
            const linkDown: typeof handler.linkDown = (peer, why) => {
              seen.push(`link ${why}`);
              handler.linkDown(peer, why);
            };
            start({ ...handler, linkDown }, self);
          };
          const node = await page.join({ ...options, transport });
          page.nodes.push(node);
          node.leadership.addEventListener('change', ({ leader }) => {
            if (leader?.id === node.id) seen.push('leads');
          });
          return seen;
        },
        { id: 'witness', cluster: 'crash', detection: DETECTION, signaling: site.signaling },
      );
      await untilLeader(witness, 'tab', 2);
      await events.evaluate((seen) => seen.splice(0));
      await crash(tab);
      await expect.poll(() => events.jsonValue(), { timeout: 40_000 }).toContain('link failed');
      expect(await events.jsonValue()).toEqual(['leads', 'link failed']);
      await untilLeader(witness, 'witness', 1);
    });

    it('W4: a crashed tab is away immediately, and its link fails even if ICE never does', async ({
      expect,
    }) => {
      const tab = await joinPage('tab', 1, 'hints');
      const witness = await chromium.openDevice();
      await witness.evaluate(() => {
        const { prototype } = RTCPeerConnection;
        for (const name of ['connectionState', 'iceConnectionState']) {
          const read = Object.getOwnPropertyDescriptor(prototype, name)?.get;
          Object.defineProperty(prototype, name, {
            get() {
              return read?.call(this).replace('failed', 'disconnected');
            },
          });
        }
      });
      const recorder = await record(witness, 'hints');
      await recorder.evaluate((seen) => seen.until('a link', () => seen.links.length > 0, 20_000));
      await crash(tab);
      await recorder.evaluate((seen) => seen.until('its end', () => !seen.links.length, 40_000));
      const hints = await recorder.evaluate((seen) => seen.of('hint').map(({ kind }) => kind));
      expect(hints).toEqual(['away', 'unreachable']);
      expect(await recorder.evaluate((seen) => seen.of('linkDown')[0]?.why)).toBe('failed');
    });
  });
});
