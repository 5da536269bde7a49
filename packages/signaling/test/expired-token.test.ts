import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { connectSignaling } from '../src/internal.ts';
import { FakeSocket, WELCOME } from './fake-socket.ts';

beforeEach(() => {
  vi.useFakeTimers();
  FakeSocket.made = [];
});
afterEach(() => void vi.useRealTimers());

/** A client that was admitted, and whose `token()` then fails in this way after a close. */
async function closedClient(fail: () => Promise<string>, code: number, reason: string) {
  const token = vi.fn(fail).mockResolvedValueOnce('last');
  const client = connectSignaling({
    ...{ url: 'wss://signal.example/v1', room: 'room-of-the-expired-token' },
    ...{ WebSocket: FakeSocket, random: () => 0.5, token },
  });
  onTestFinished(() => client.close());
  await vi.advanceTimersByTimeAsync(0);
  FakeSocket.last.admit();
  FakeSocket.last.end(code, reason);
  return token;
}

const refuse = () => Promise.reject(new Error('Signed out'));

async function nextSocket(): Promise<number> {
  const startedAt = performance.now();
  while (FakeSocket.made.length < 2 && performance.now() - startedAt < 300_000) {
    await vi.advanceTimersByTimeAsync(100);
  }
  return performance.now() - startedAt;
}

test.each([
  ['throws', refuse],
  ['hangs', () => new Promise<string>(() => undefined)],
])('W19e: presents the last token after 30 s in which token() %s', async (_, fail) => {
  await closedClient(fail, 4408, 'permission expired');
  expect(await nextSocket()).toSatisfy((ms) => ms >= 30_000 && ms < 65_000);
  FakeSocket.last.receive(WELCOME);
  expect(JSON.parse(String(FakeSocket.last.sent[0]))).toMatchObject({ token: 'last' });
});

test('W19e: presents no old token unless the permission has expired', async () => {
  await closedClient(refuse, 1006, '');
  await nextSocket();
  expect(FakeSocket.made).toHaveLength(1);
});

test('W19e: a phone that has slept since one failure gets more attempts', async () => {
  const token = await closedClient(refuse, 4408, 'permission expired');
  while (token.mock.calls.length < 2) await vi.advanceTimersByTimeAsync(100);
  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now() + 3_600_000);
  onTestFinished(() => clock.mockRestore());

  token.mockImplementationOnce(refuse).mockResolvedValueOnce('fresh');
  await nextSocket();
  FakeSocket.last.receive(WELCOME);
  expect(JSON.parse(String(FakeSocket.last.sent[0]))).toMatchObject({ token: 'fresh' });
});
