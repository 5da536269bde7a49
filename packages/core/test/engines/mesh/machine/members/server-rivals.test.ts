// Several instances claim the id of a room's server: its successor, a stale owner or an impostor.
import { expect, it } from 'vitest';
import { SERVER_ID } from '../../../../../src/base/member.ts';
import { asMessage, encode } from '../../../../../src/engines/mesh/machine/wire/message.ts';
import { record } from '../bench.ts';
import { MachineNetwork } from '../machine-network.ts';

/** The pages have sockets to the server `real`, and links to each other, as sibling tabs do. */
function openRoom(pages = ['a']) {
  const network = new MachineNetwork();
  network.add(SERVER_ID, 'real', 1);
  for (const [index, page] of pages.entries()) {
    network.add(page, page, 1000 + index);
    network.dial(page, 'real');
    network.link(page, ...pages.slice(0, index));
  }
  network.run(8000);
  network.add(SERVER_ID, 'rival', 1);

  function redial(page: string, { from, to }: { from: string; to: string }): void {
    network.unlink(page, from);
    network.dial(page, to);
    network.run(100);
  }

  const serverOf = (page: string) => network.at(page).members.find(({ id }) => id === SERVER_ID);
  const servers = () => pages.map((page) => serverOf(page)?.instance);

  function expectRealServer(): void {
    for (const ms of [100, 3000, 30_000]) {
      network.run(ms);
      for (const page of pages) {
        expect(serverOf(page)).toMatchObject({ instance: 'real', status: 'alive', link: 'direct' });
        expect(network.at(page).linkTo(SERVER_ID)?.peer).toBe('real');
      }
    }
  }

  return { network, redial, servers, expectRealServer };
}

it('M7d: a server that has closed its sockets leaves immediately', () => {
  const { network } = openRoom();
  network.unlink('a', 'real');

  network.at('real').input(network.now, (it) => it.leave());

  expect(network.at('real').state).toBe('left');
});

it('M27: each tab accepts the instance that answers on its own socket immediately', () => {
  const { redial, servers } = openRoom(['a', 'b']);

  redial('a', { from: 'real', to: 'rival' });
  expect(servers()).toEqual(['rival', 'real']);

  redial('b', { from: 'real', to: 'rival' });
  expect(servers()).toEqual(['rival', 'rival']);
});

it.each([
  [0, ['a']],
  [4000, ['a']],
  [30_000, ['a']],
  [4000, ['a', 'b']],
  [30_000, ['a', 'b', 'c']],
])('M27a: a page returns to its server after %i ms at a stale owner (tabs: %j)', (ms, pages) => {
  const { network, redial, servers, expectRealServer } = openRoom(pages);
  redial('a', { from: 'real', to: 'rival' });
  network.run(ms);
  expect(servers().slice(1)).not.toContain('rival');

  redial('a', { from: 'rival', to: 'real' });

  expectRealServer();
});

it('M27: an impostor on another link does not replace a server that answers', () => {
  const { network, expectRealServer } = openRoom(['a', 'b']);

  network.link('rival', 'a', 'b');

  expectRealServer();
});

it('M27: an impostor does not replace the server while the page reconnects', () => {
  const { network, servers } = openRoom();
  network.unlink('a', 'real');

  network.link('rival', 'a');
  network.run(250);

  expect(servers()).toEqual(['real']);
});

it.each([250, 4000, 30_000])('M27a: the server displaces an impostor after %i ms away', (ms) => {
  const { network, expectRealServer } = openRoom();
  network.unlink('a', 'real');
  network.link('rival', 'a');
  network.run(ms);

  network.dial('a', 'real');

  expectRealServer();
});

it.each([
  { id: 'a', target: 'a', via: 'real' },
  { id: SERVER_ID, target: 'real', via: 'a' },
])(
  'M27b: a forged rejection of $id does not end the link that relays it',
  ({ id, target, via }) => {
    const { network, expectRealServer } = openRoom();
    network.addLiar(record({ id: 'liar', instance: 'liar', birth: 5, startedAt: 5000 }), via);
    const payload = encode(asMessage(record({ id, instance: target, status: 'replaced' })));

    network.deliver('liar', via, {
      type: 'relay',
      origin: 'x',
      target,
      sequence: 1,
      hops: 2,
      payload,
    });

    expectRealServer();
  },
);
