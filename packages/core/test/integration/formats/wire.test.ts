import { describe, expect, it } from 'vitest';
import { type Encoded, fromHex, samples } from '../../../../../test-support/formats/samples.ts';
import { decodeBallot } from '../../../src/engines/mesh/machine/election/by-vote/ballot-codec.ts';
import { decode } from '../../../src/engines/mesh/machine/wire/message.ts';
import {
  hashClaim,
  hashRecord,
  type MemberRecord,
} from '../../../src/engines/mesh/machine/wire/record.ts';
import { valueCodec } from '../../../src/engines/mesh/value-codec.ts';
import { createTabsNode } from '../../../src/engines/tabs/join.ts';
import { isMessage as isTabMessage } from '../../../src/engines/tabs/message.ts';
import { isMessage as isServiceMessage } from '../../../src/features/service/protocol/messages.ts';
import { Payloads } from '../../../src/features/service/protocol/payload.ts';
import { unpackError } from '../../../src/features/service/protocol/remote-error.ts';
import { isPacket } from '../../../src/features/service/protocol/remote-session.ts';
import { clusterOf } from '../../../src/features/shared/definition.ts';
import { SENTINEL } from '../../../src/features/shared/sentinel.ts';
import { parseFenceHeader } from '../../../src/fence/http-header.ts';
import {
  JOB_CHANNEL,
  REPLICATION_CHANNEL,
  SERVICE_CHANNEL,
  YJS_CHANNEL,
} from '../../../src/node/channel.ts';
import { isHere, isLinkMessage } from '../../../src/transport/broadcast/message.ts';
import { Reassembler } from '../../../src/transport/frames.ts';
import { SharedSecret } from '../../../src/transport/proof.ts';
import { Handshake } from '../../../src/transport/websocket/handshake.ts';
import { BrowserHarness } from '../../testing/simulator/browser-harness.ts';

describe('messages of 0.1', () => {
  it.each(samples<Encoded>('0.1/mesh'))('mesh: $message.type', ({ bytes, message }) => {
    expect(decode(bytes)).toEqual(message);
  });

  it.each(samples<Encoded>('0.1/ballots'))('ballots: $message.type', ({ bytes, message }) => {
    expect(decodeBallot(bytes)).toEqual(message);
  });

  it.each(samples('0.1/tabs'))('tabs: $type', (message) => {
    expect(isTabMessage(message)).toBe(true);
  });

  it.each(samples('0.1/broadcast'))('broadcast: $type', (message) => {
    expect(isHere(message) || isLinkMessage(message)).toBe(true);
  });

  it.each(samples('0.1/services'))('services: $type', (message) => {
    const header = { generation: 1, epoch: 2, seq: 3, ack: 4, round: 0, time: 6, echo: 5 };
    expect(isPacket({ ...header, messages: [message] })).toBe(true);
    expect(isServiceMessage(message)).toBe(true);
  });

  it('services: values and errors between devices', () => {
    const [value, error] = samples<Uint8Array>('0.1/values') as [Uint8Array, Uint8Array];
    expect(valueCodec.decode(value)).toEqual([
      undefined,
      null,
      true,
      -1.5,
      300,
      7n,
      'ä',
      { a: new Date(5) },
      new Map([[1, new Set([2])]]),
      /a/g,
      Uint16Array.of(258),
    ]);
    expect(unpackError(new Payloads(valueCodec), error, 'add()')).toMatchObject({
      name: 'RangeError',
      message: 'full',
      code: 'quota',
    });
  });

  it('links: a control frame between two data frames', () => {
    const frames = new Reassembler();
    expect(frames.push(new Uint8Array(65_536).fill(3))).toBe('partial');
    expect(frames.push(fromHex('0007'))).toEqual(fromHex('07'));
    expect(frames.push(fromHex('0107'))).toHaveLength(65_536);
  });

  it('WebSocket: a greeting', () => {
    const own = { cluster: 'shop', id: 'b', instance: 'b1' };
    const handshake = new Handshake({
      own,
      secret: undefined,
      isDialer: true,
      send: () => undefined,
    });
    handshake.receive('{"v":1,"cluster":"shop","id":"a","instance":"a1"}');
    expect(handshake.peer).toEqual({ cluster: 'shop', id: 'a', instance: 'a1' });
  });

  it.each(['dialler', 'listener'])('WebSocket: the proof of a %s', (role) => {
    const secret = new SharedSecret('secret');
    const sent: unknown[] = [];
    const own = { cluster: 'shop', id: 'b', instance: 'b1' };
    const handshake = new Handshake({
      own,
      secret,
      isDialer: role === 'listener',
      send: (data) => sent.push(data),
    });
    handshake.greet();
    const { nonce } = JSON.parse(String(sent[0]));
    handshake.receive('{"v":1,"id":"a","instance":"a1","nonce":"n"}');
    handshake.receive(secret.prove('socket', role, 'shop', 'a', 'a1', 'n', 'b1', nonce).buffer);
    expect(handshake.peer).toMatchObject({ id: 'a', instance: 'a1' });
  });

  it('fences: the HTTP header', () => {
    const token = { cluster: 'a/b', epoch: 7, holder: 'x' };
    const header = 'cluster=a%2Fb; epoch=7; holder=x';
    expect([header, `${header}; open`, 'high'].map(parseFenceHeader)).toEqual([
      { type: 'admit', token },
      { type: 'open', token },
      { type: 'highestEpoch' },
    ]);
  });
});

describe('names and hashes of 0.1', () => {
  it('a new tab follows an old leader, and takes over when it closes', async () => {
    const harness = new BrowserHarness();
    const old = harness.page('old');
    const releases = ['leader', 'alive/old'].map((name) =>
      harness.hold(old, `doyen/a%2Fb/${name}`),
    );
    const [here] = samples('0.1/tabs');
    old.openChannel('doyen/a%2Fb/all').onmessage = ({ data }) => {
      const [version, seat] = data as [number, string];
      if (version !== 1) return;
      const pair = old.openChannel(`doyen/a%2Fb/${['old', seat].sort().join('/')}`);
      pair.onmessage = () => pair.postMessage(here);
      pair.postMessage(here);
    };
    await harness.run(10);
    const { leadership } = createTabsNode({ cluster: 'a/b', id: 'new' }, harness.page('new'));
    await harness.run(300);
    expect([leadership.current?.id, leadership.epoch]).toEqual(['a', 7]);
    for (const release of releases) release();
    await harness.run(1000);
    expect([leadership.isSelf, leadership.epoch]).toEqual([true, 8]);
  });

  it('features meet under the same names', () => {
    expect([SERVICE_CHANNEL, REPLICATION_CHANNEL, JOB_CHANNEL, YJS_CHANNEL, SENTINEL]).toEqual([
      'doyen/rpc',
      'doyen/replicated',
      'doyen/job',
      'doyen/yjs',
      'doyen-sentinel',
    ]);
    expect([clusterOf('feed', ''), clusterOf('feed', 'a/b')]).toEqual([
      '["feed",""]',
      '["feed","a/b"]',
    ]);
  });

  it('members compute the same digests', () => {
    const record = { instance: 'a1', incarnation: 2, claimed: 7 } as MemberRecord;
    expect([hashRecord(record), hashClaim(record)]).toEqual([240652458, 181809823]);
  });
});
