import { describe, expect, it } from 'vitest';
import type { Report } from '../../../src/testing/contracts/recorder.ts';
import { NetworkHarness, type Station } from './network-harness.ts';

describe('SimNetwork', () => {
  it('links every pair of nodes once and reports the end of discovery', () => {
    const harness = new NetworkHarness();
    const all = ['a', 'b', 'c'].map((id) => harness.station(id));
    harness.run(50);
    for (const { recorder } of all) {
      expect(recorder.links).toHaveLength(2);
      expect(recorder.of('discovery').at(-1)).toEqual({ type: 'discovery', pending: 0 });
    }
  });

  it('completes discovery for a lone node', () => {
    const harness = new NetworkHarness();
    const { recorder } = harness.station('a');
    harness.run(50);
    expect(recorder.reports).toEqual([{ type: 'discovery', pending: 0 }]);
  });

  it('preserves order within a lane regardless of latency', () => {
    const { harness, a, b } = pair();
    harness.network.latencyMs = [1, 200];
    for (let value = 0; value < 50; value += 1) a.send(value);
    harness.run(300);
    expect(b.received()).toEqual(Array.from({ length: 50 }, (_, value) => value));
  });

  it('buffers messages on a stalled link, and drops them once the buffer is full', () => {
    const { harness, a, b } = pair();
    harness.network.stall('a', 'b', 2);
    expect([a.send(1), a.send(2), a.send(3)]).toEqual(['queued', 'queued', 'dropped']);
    b.send(9);
    harness.run(100);
    expect([a.received(), b.received()]).toEqual([[9], []]);
    harness.network.unstallAll();
    a.send(4);
    harness.run(100);
    expect(b.received()).toEqual([1, 2, 4]);
  });

  it('loses the messages in flight on a reconnect, and opens one new link', () => {
    const { harness, a, b } = pair();
    a.send(1);
    harness.network.reconnect('a', 'b');
    harness.run(100);
    a.send(2);
    harness.run(100);
    expect(b.received()).toEqual([2]);
    expect(b.recorder.of('linkUp')).toHaveLength(2);
  });

  it('reorders and duplicates messages when configured to', () => {
    const { harness, a, b } = pair();
    harness.network.reorderRate = 0.5;
    harness.network.duplicateRate = 0.5;
    for (let value = 0; value < 50; value += 1) a.send(value);
    harness.run(300);
    expect(b.received().length).toBeGreaterThan(60);
    expect(new Set(b.received()).size).toBe(50);
    expect(b.received()).not.toEqual(b.received().toSorted((one, two) => one - two));
  });

  it('drops messages at about the configured rate and counts them', () => {
    const { harness, a, b } = pair();
    harness.network.lossRate = 0.25;
    for (let round = 0; round < 400; round += 1) a.send(1);
    harness.run(50);
    expect(b.received().length).toBeGreaterThan(260);
    expect(b.received().length).toBeLessThan(340);
    expect(harness.network.stats('a')).toMatchObject({ messagesSent: 400, bytesSent: 400 });
    expect(harness.network.stats('a').messagesLost).toBe(400 - b.received().length);
    expect(harness.network.stats('b').messagesReceived).toBe(b.received().length);
  });

  it('a cut silently drops traffic, including in-flight messages, and keeps the link up', () => {
    const { harness, a, b } = pair();
    a.send(1);
    harness.run(5);
    harness.network.cut('a', 'b', false);
    harness.run(50);
    expect([a.send(2), b.send(3)]).toEqual(['sent', 'sent']);
    harness.run(50);
    expect([a.received(), b.received()]).toEqual([[], []]);
    harness.network.join('a', 'b');
    a.send(4);
    harness.run(50);
    expect(b.received()).toEqual([4]);
    expect([a, b].map(({ recorder }) => recorder.of('linkDown'))).toEqual([[], []]);
  });

  it('supports one-way cuts', () => {
    const { harness, a, b } = pair();
    harness.network.cut('a', 'b', true);
    a.send(1);
    b.send(2);
    harness.run(50);
    expect([a.received(), b.received()]).toEqual([[2], []]);
  });

  it('defers a link across a cut until the cut heals', () => {
    const harness = new NetworkHarness();
    harness.network.cut('a', 'b', true);
    const [a, b] = [harness.station('a'), harness.station('b')];
    harness.run(500);
    expect(a.recorder.links).toEqual([]);
    expect(a.recorder.of('discovery').at(-1)?.pending).toBe(1);
    harness.network.join('a', 'b');
    harness.run(50);
    for (const { recorder } of [a, b]) {
      expect(recorder.links).toHaveLength(1);
      expect(recorder.of('discovery').at(-1)?.pending).toBe(0);
    }
  });

  it('defers a link to a paused node until it resumes', () => {
    const harness = new NetworkHarness();
    const a = harness.station('a');
    harness.run(50);
    a.platform.pause();
    const b = harness.station('b');
    harness.run(500);
    expect(b.recorder.links).toEqual([]);
    a.platform.resume(() => undefined);
    harness.network.redial();
    harness.run(50);
    expect([a, b].map(({ recorder }) => recorder.links.length)).toEqual([1, 1]);
  });

  it('closes after delivering earlier messages, then reports nothing', async () => {
    const { harness, a, b } = pair();
    a.send(1, 'data');
    await a.transport.close();
    await a.transport.close();
    const count = a.recorder.reports.length;
    b.send(2);
    harness.run(50);
    expect(b.recorder.reports.slice(-2).map(word)).toEqual([1, 'closed']);
    expect(a.recorder.reports).toHaveLength(count);
    expect([a.send(3), harness.closed]).toEqual(['dropped', ['a']]);
  });

  it("M1: opens a restarted node's new link before closing the old one", () => {
    const { harness, a, b } = pair();
    a.platform.stop();
    a.transport.crash();
    harness.run(100);
    expect(b.recorder.of('linkDown')).toEqual([]);
    const count = b.recorder.reports.length;
    harness.station('a');
    harness.run(100);
    expect(b.recorder.reports.slice(count).map(word)).toEqual(['linkUp', 'replaced']);
    expect(b.recorder.links).toHaveLength(1);
  });

  it('reports proof of death to every linked node', () => {
    const { harness, a, b } = pair();
    a.platform.stop();
    a.transport.crash();
    a.transport.hintOthers('gone');
    expect(b.recorder.of('hint').map(({ kind }) => kind)).toEqual(['gone']);
    harness.run(1);
  });

  it('does not let two nodes share memory', () => {
    const { harness, a, b } = pair();
    const bytes = Uint8Array.of(1);
    a.transport.send(a.recorder.links[0] as string, bytes, 'control');
    bytes[0] = 9;
    harness.run(50);
    expect(b.received()).toEqual([1]);
  });
});

function word(report: Report): string | number | undefined {
  if (report.type === 'message') return report.bytes[0];
  if (report.type === 'hint') return report.kind;
  return report.type === 'linkDown' ? report.why : report.type;
}

function pair(): { harness: NetworkHarness; a: Station; b: Station } {
  const harness = new NetworkHarness();
  const [a, b] = [harness.station('a'), harness.station('b')];
  harness.run(50);
  return { harness, a, b };
}
