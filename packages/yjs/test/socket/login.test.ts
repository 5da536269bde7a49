// One page calls `sharedSocket()` for two users, and a provider is destroyed beside a hung leader.
import { expect, it, vi } from 'vitest';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import { sharedSocket } from '../../src/index.ts';
import { groupOnNode } from '../../src/socket/groups.ts';
import { Y_WEBSOCKET } from '../../src/socket/protocols/y-websocket.ts';
import { VirtualSocket } from '../../src/socket/virtual-socket.ts';
import { runAs } from '../virtual-platform.ts';
import { SimulatedOffice, textOf } from './simulated-office.ts';

const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);

/** Where each user connects, with the room's name in place of `*`. */
const PLACES = {
  'two servers': { ann: 'ws://one/*', bob: 'ws://two/*' },
  'two tokens': { ann: 'ws://one/*?token=a', bob: 'ws://one/*?token=b' },
  'one cookie': { ann: 'ws://one/*', bob: 'ws://one/*' },
};

async function play(place: keyof typeof PLACES, script: string): Promise<string> {
  const office = new SimulatedOffice();
  const { sim } = office;
  for (const tab of ['leader', 'author']) {
    sim.add(tab);
    await sim.run(2000);
  }
  const saved = { doc: await office.document('ann') };
  const providers = new Map<string, WebsocketProvider>();
  warn.mockClear();

  /** With `user`, `sharedSocket()` needs real tabs, so this builds its class from the parts. */
  function open(tab: string, user: 'ann' | 'bob'): void {
    const url = PLACES[place][user].replace('*', user);
    const target = { protocol: Y_WEBSOCKET, url, subprotocols: [], user };
    class Shared extends VirtualSocket {
      constructor() {
        const group = groupOnNode(sim.node(tab), user, target);
        super({ ...target, attach: (listener) => group.add(listener), onUnshare: vi.fn() });
      }
    }
    const options = { WebSocketPolyfill: Shared as never, disableBc: true };
    const provider = runAs(tab, () => new WebsocketProvider(url, user, new Y.Doc(), options));
    process.off('exit', provider._exitHandler);
    providers.set(user, provider);
  }

  for (const step of script.split(', ')) {
    const [verb, user] = step.split(' ') as [string, 'ann' | 'bob'];
    if (verb === 'call') sharedSocket('y-websocket', { user });
    if (verb === 'open') for (const tab of ['leader', 'author']) open(tab, user);
    if (verb === 'open') await sim.run(3000);
    if (verb === 'hang') office.print('leader');
    if (verb === 'type')
      runAs('author', () => providers.get('ann')?.doc.getText('text').insert(0, 'a'));
    if (verb === 'leave') runAs('author', () => providers.get('ann')?.destroy());
  }
  await sim.run(1000);
  return textOf(saved);
}

it.each([
  ['two servers', 'call ann, open ann, call bob, open bob, hang, type, leave'],
  ['two tokens', 'call ann, open ann, call bob, open bob, hang, type, leave'],
  ['two tokens', 'call ann, open ann, call bob, open bob, hang, type, call bob, leave'],
  ['two tokens', 'call ann, open ann, call bob, open bob, hang, type, call ann, leave'],
  ['two servers', 'call ann, call bob, open ann, hang, type, leave'],
] as const)("Y44b: with %s, Ann's edits arrive after: %s", async (place, script) => {
  expect([await play(place, script), warn.mock.calls]).toEqual(['a', []]);
});

it.each([
  ['two tokens', 'call ann, open ann, hang, type, leave, call bob'],
  ['two tokens', 'call ann, open ann, hang, type, call bob, leave'],
  ['two tokens', 'call ann, open ann, hang, call bob, type, leave'],
  ['one cookie', 'call ann, open ann, call bob, open bob, hang, type, leave'],
  ['two servers', 'call ann, open ann, call bob, open bob, hang, type, call eve, leave'],
  ['two servers', 'call ann, call bob, open ann, hang, type, leave, call eve'],
] as const)("Y44b: with %s, Ann's edits are not sent again after: %s", async (place, script) => {
  expect(await play(place, script)).toBe('');
  expect(warn.mock.calls.join()).toContain('another user has logged in');
});
