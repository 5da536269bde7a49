import path from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { addressOf, Network } from '../../../test-support/network/network.mjs';
import { canCreateNamespaces, coturn } from '../../../test-support/network/programs.mjs';

const [SERVER, CLIENT, PEER, PLAIN_SERVER] = [1, 2, 3, 4];
const SECRET = 'shared-with-coturn';
const TO_PEER = ['-e', addressOf(PEER)];

describe.runIf(canCreateNamespaces).concurrent("the Compose file's coturn", () => {
  let network: Network;
  const turns: { kill(): Promise<void> }[] = [];
  let tools: string;

  beforeAll(async () => {
    network = new Network();
    network.addCloudHost(SERVER);
    for (const id of [CLIENT, PEER, PLAIN_SERVER]) network.addHost(id);
    turns.push(await network.startComposeTurn(SERVER, SECRET));
    turns.push(await network.startComposeTurn(PLAIN_SERVER, SECRET, addressOf(PLAIN_SERVER)));
    tools = path.dirname(String(await coturn.find()));
    network.spawn(PEER, [path.join(tools, 'turnutils_peer'), '-L', addressOf(PEER)]);
  });

  afterAll(async () => {
    await Promise.all(turns.map((turn) => turn.kill()));
    network?.close();
  });

  /** Sends a message through a relay with coturn's own test client, and returns its report. */
  function relay(flags: string[], { secret = SECRET, server = SERVER } = {}): Promise<string> {
    const client = [path.join(tools, 'turnutils_uclient'), '-v', '-c', '-n', '1', '-W', secret];
    return text(network.spawn(CLIENT, [...client, ...flags, addressOf(server)]).stdout);
  }

  describe.each([
    { place: 'behind 1:1 NAT', server: SERVER },
    { place: 'on a public address', server: PLAIN_SERVER },
  ])('$place', ({ server }) => {
    it.each([
      ['UDP', []],
      ['TCP', ['-t']],
    ])('relays between its own clients on %s, and to no other host', async (_, flags) => {
      const between = await relay([...flags, '-y'], { server });
      expect(between).toMatch(/tot_send_msgs=([1-9]), tot_recv_msgs=\1/);
      expect(await relay([...flags, ...TO_PEER], { server })).toContain('error 403');
    });
  });

  it('relays to no IPv6 address, even a global one of its own', async () => {
    expect(await relay(['-e', `2001:db8::${SERVER}`])).toContain('error 403');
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
    expect(await relay(TO_PEER, { secret: 'wrong' })).toContain('Cannot complete Allocation');
  });
});
