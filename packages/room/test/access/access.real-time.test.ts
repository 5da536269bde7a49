import { describe, type TestContext, test } from 'vitest';
import { WebSocket } from 'ws';
import { startNode } from '../../../signaling/test/hosts/node-host.ts';
import { exchange, openRoom, watchedSockets } from '../../../webrtc/test/native/room.ts';
import { createSecret } from '../../src/index.ts';
import { accessContract } from './access.ts';

describe.concurrent('on one Node server', () => accessContract(startNode));

/** A server that names its clients in order of arrival, and denies all of them while `isClosed`. */
async function openGuardedRoom({ onTestFinished }: TestContext) {
  const room = await openRoom();
  onTestFinished(() => room.close());
  const door = { isClosed: false, requests: 0 };
  await room.stopServer();
  await room.startServer({
    origins: '*',
    authorize({ token }) {
      door.requests += 1;
      return !door.isClosed && { user: token ?? `${door.requests}` };
    },
  });
  return { room, door };
}

test.concurrent.for([{}, { secret: createSecret() }])(
  'W19a: peers close their link to a removed member that is away (%#)',
  async (options, context) => {
    const { expect } = context;
    const { room } = await openGuardedRoom(context);
    const { sockets, ...watched } = watchedSockets();
    const token = () => (sockets.length === 0 ? 'eve' : new Promise<string>(() => undefined));
    const [ada, eve] = await room.pair(
      { ...options, token: () => 'ada' },
      { ...options, token, WebSocket: watched.WebSocket },
    );
    sockets[0]?.terminate();
    await ada.until('away', () => ada.recorder.of('hint').some(({ kind }) => kind === 'away'));
    await room.server.remove({ user: 'eve' });
    await Promise.all([ada.untilLinks(0), eve.untilLinks(0)]);
    expect(ada.recorder.of('hint').at(-1)?.kind).toBe('gone');
    expect(ada.recorder.of('linkDown')).toMatchObject([{ why: 'closed' }]);
  },
);

test.concurrent("W19a: removing an impostor leaves its victim's link open", async (context) => {
  const { expect } = context;
  const { room } = await openGuardedRoom(context);
  const [ada, bob] = await room.pair({ token: () => 'ada' }, { token: () => 'bob' });
  const eve = room.start('b', { token: () => 'eve' });
  await eve.until('discovery', () => eve.recorder.of('discovery').length > 0);
  await room.server.remove({ user: 'eve' });
  await eve.until('its removal', () => eve.recorder.of('fail').length > 0);
  await exchange(ada, bob);
  expect(ada.recorder.of('linkDown')).toEqual([]);
});

test.concurrent('W19b: a node that was never admitted is told of each denial after the first', async (context) => {
  const { expect } = context;
  const { room, door } = await openGuardedRoom(context);
  door.isClosed = true;
  const eve = room.start('eve', { token: () => 'eve' });
  await eve.until('three faults', () => eve.faults.length === 3, 20_000);
  expect(eve.faults).toEqual(['signaling-refused', 'access-denied', 'access-denied']);
});

test.concurrent('W19d: without tokens, the server cannot break the links of a private room', async (context) => {
  const { expect } = context;
  const { room, door } = await openGuardedRoom(context);
  const sockets: WebSocket[] = [];
  class PageSocket extends WebSocket {
    constructor(url: string, protocol?: string) {
      super(url, protocol, { origin: 'https://app.example' });
      sockets.push(this);
    }
  }
  const options = { secret: createSecret(), WebSocket: PageSocket };
  const ends = await room.pair(options, options);
  await room.server.remove({ user: '1' });
  await expect.poll(() => ends.flatMap(({ faults }) => faults)).toEqual(['signaling-refused']);
  Object.assign(door, { isClosed: true, requests: 0 });
  for (const socket of sockets) socket.terminate();
  await expect.poll(() => door.requests, { timeout: 20_000 }).toBeGreaterThan(2);
  await exchange(...ends);
  for (const { recorder } of ends)
    expect([...recorder.of('linkDown'), ...recorder.of('fail')]).toEqual([]);
});
