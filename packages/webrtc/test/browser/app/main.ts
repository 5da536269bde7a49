import { type DoyenNode, join } from '@doyen/core';
import { Alarm, SYSTEM_CLOCK, within } from '@doyen/core/internal';
import { service } from '@doyen/core/service';
import { connectSignaling } from '@doyen/signaling/internal';
import { Recorder } from '../../../../core/src/testing/contracts/recorder.ts';
import { type WebRtcOptions, webrtc } from '../../../src/index.ts';

/** Records the page's peer connections. */
const connections = {
  made: [] as RTCPeerConnection[],
  /** The time of every attempt, successful or not. */
  dialsMs: [] as number[],
  /** Simulates a browser that has run out of connections. */
  isRefused: false,
};

class RecordedConnection extends RTCPeerConnection {
  constructor(configuration?: RTCConfiguration) {
    connections.dialsMs.push(performance.now());
    if (connections.isRefused) throw new Error('no more connections');
    super(configuration);
    connections.made.push(this);
  }
}

type MemberOptions = Omit<WebRtcOptions, 'secret'> & Partial<WebRtcOptions>;

/** Joins with default timings and a service, and resolves once a leader is known. */
async function startMember(cluster: string, id: string, options: MemberOptions) {
  const node = await join({ cluster, id, transport: webrtc({ secret: 'none', ...options }) });
  const methods = { leaderId: () => id, echo: (text: string) => text };
  const api = service(node, 'test', () => methods, { idempotent: ['leaderId'] });
  await node.leadership.waitForLeader();
  const changes: { leader: string | undefined; atMs: number }[] = [];
  node.leadership.addEventListener('change', ({ leader }) => {
    changes.push({ leader: leader?.id, atMs: Date.now() });
  });
  return { node, api, changes };
}

export type TestMember = Awaited<ReturnType<typeof startMember>>;

/** The API that tests call inside the page. */
const page = {
  join,
  /** Sets the global `member`. */
  async start({ cluster, id, ...options }: MemberOptions & { cluster: string; id: string }) {
    Object.assign(globalThis, { member: await startMember(cluster, id, options) });
  },
  /** Blocks the page's thread for `ms`, starting in a later task. */
  blockSoon(ms: number) {
    setTimeout(() => {
      for (const endMs = performance.now() + ms; performance.now() < endMs;);
    });
  },
  webrtc,
  connectSignaling,
  Alarm,
  /** Resolves at a deadline of code that has no node. */
  async expire(ms: number): Promise<void> {
    await within(ms, new Promise(() => undefined), { clock: SYSTEM_CLOCK });
  },
  Recorder,
  nodes: [] as DoyenNode[],
  /** Stops everything other than nodes. */
  end: new AbortController(),
  rtc: { RTCPeerConnection: RecordedConnection, RTCSessionDescription, RTCIceCandidate },
  connections,
};

export type TestPage = typeof page;

Object.assign(globalThis, { page });
