import path from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { addressOf, Network } from '../../../test-support/network/network.mjs';
import { canCreateNamespaces, coturn } from '../../../test-support/network/programs.mjs';

const [SERVER, CLIENT, PEER] = [1, 2, 3];
const SECRET = 'shared-with-coturn';
const TO_PEER = ['-e', addressOf(PEER)];

describe.runIf(canCreateNamespaces).concurrent("the Compose file's coturn, on a cloud VM", () => {
  let network: Network;
  let turn: { kill(): Promise<void> };
  let tools: string;

  beforeAll(async () => {
    network = new Network();
    network.addCloudHost(SERVER);
    for (const id of [CLIENT, PEER]) network.addHost(id);
    turn = await network.startComposeTurn(SERVER, SECRET);
    tools = path.dirname(String(await coturn.find()));
    network.spawn(PEER, [path.join(tools, 'turnutils_peer'), '-L', addressOf(PEER)]);
  });

  afterAll(async () => {
    await turn?.kill();
    network?.close();
  });

  /** Sends a message through a relay with coturn's own test client, and returns its report. */
  function relay(flags: string[], secret = SECRET): Promise<string> {
    const client = [path.join(tools, 'turnutils_uclient'), '-v', '-c', '-n', '1', '-W', secret];
    return text(network.spawn(CLIENT, [...client, ...flags, addressOf(SERVER)]).stdout);
  }

  it.each([
    ['a public peer', TO_PEER],
    ['a public peer, for a client on TCP', ['-t', ...TO_PEER]],
    ['another of its relays', ['-y']],
  ])('relays to %s', async (_, flags) => {
    expect(await relay(flags)).toMatch(/tot_send_msgs=([1-9]), tot_recv_msgs=\1/);
  });

  it.each([
    ...[
      '0.0.0.1',
      '10.0.1.1',
      '100.64.0.1',
      '127.0.0.1',
      '169.254.169.254',
      '172.17.0.2',
      '192.168.0.1',
    ],
    ...['::', '::1', '::ffff:10.0.1.1', '64:ff9b::a00:101', 'fd00::1', 'fe80::1'],
  ])('refuses to relay to %s', async (address) => {
    expect(await relay(['-e', address])).toContain('error 403');
  });

  it('refuses to open TCP connections', async () => {
    expect(await relay(['-T'])).toContain('error 442');
  });

  it('refuses credentials from another secret', async () => {
    expect(await relay(TO_PEER, 'wrong')).toContain('Cannot complete Allocation');
  });
});
