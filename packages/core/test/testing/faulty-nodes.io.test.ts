import { type ChannelMessageEvent, type DoyenNode, join, memory } from '@doyen/core';
import { type FaultyTransport, faults } from '@doyen/core/testing';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { MemoryNetwork } from '../../src/transport/memory.ts';

/** A generous timeout for loaded machines. */
const WITHIN = { timeout: 30_000, interval: 100 };
const nodes: DoyenNode[] = [];

afterEach(async () => {
  await Promise.all(nodes.splice(0).map((node) => node.leave()));
});

describe('nodes over faulty transports', () => {
  it('E13, M9: a frozen leader hands over and resumes as a follower', async () => {
    const { leader, others } = await cluster();
    const [next, last] = others;
    leader.transport.freeze();
    expect(leader.node.leadership.isSelf).toBe(false);
    await leads(next.node);
    await follows(last.node, next.node);
    expect(leader.node.leadership.epoch).toBe(1);
    leader.transport.thaw();
    await follows(leader.node, next.node);
    expect(leader.node.leadership.epoch).toBe(2);
  });

  it('M4: a member behind a cut link is reached through a relay', async () => {
    const { leader, others } = await cluster();
    const [cut] = others;
    leader.transport.cut(cut.node.id);
    const isRelayed = () =>
      leader.node.members.some(
        ({ id, link, status }) => id === cut.node.id && link === 'relayed' && status === 'alive',
      );
    await vi.waitUntil(isRelayed, WITHIN);
    const heard: ChannelMessageEvent[] = [];
    cut.node.channel('work').addEventListener('message', (event) => heard.push(event));
    await vi.waitUntil(() => {
      // In-flight messages may be lost while the route changes.
      leader.node.channel('work').send(cut.node.id, Uint8Array.of(7));
      return heard.length > 0;
    }, WITHIN);
    expect(heard[0]).toMatchObject({ from: { id: leader.node.id }, data: Uint8Array.of(7) });
  });
});

interface Member {
  readonly node: DoyenNode;
  readonly transport: FaultyTransport;
}

/** Starts three nodes, with the first as leader. */
async function cluster(): Promise<{ leader: Member; others: [Member, Member] }> {
  const network = new MemoryNetwork();
  const start = async (id: string, startedAt: number): Promise<Member> => {
    const transport = faults(memory({ network }));
    const detection = { heartbeatIntervalMs: 250 };
    const node = await join({ cluster: 'faulty', id, startedAt, transport, detection });
    nodes.push(node);
    return { node, transport };
  };
  const leader = await start('a', 1);
  const others: [Member, Member] = [await start('b', 2), await start('c', 3)];
  await leads(leader.node);
  for (const { node } of others) await follows(node, leader.node);
  return { leader, others };
}

function leads(node: DoyenNode): Promise<void> {
  return until(node, () => node.leadership.isSelf);
}

function follows(node: DoyenNode, leader: DoyenNode): Promise<void> {
  return until(node, () => node.leadership.current?.instance === leader.instance);
}

/** Resolves once `isMet()` is true, checking on every leadership change. */
async function until(node: DoyenNode, isMet: () => boolean): Promise<void> {
  while (!isMet()) {
    await new Promise((resolve) => {
      node.leadership.addEventListener('change', resolve, { once: true });
    });
  }
}
