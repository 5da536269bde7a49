import { expect, it, onTestFinished, vi } from 'vitest';
import { VirtualSocket } from '../../src/socket/virtual-socket.ts';
import { SimulatedOffice, textOf } from './simulated-office.ts';

/** The login that version 3.4.4 sends for the document `old`, without a token. */
const OLD_LOGIN = Uint8Array.of(3, ...Buffer.from('old'), 2, 0, 0);

it('Y41: a provider older than Hocuspocus 4 is reported once, and loses no edit', async () => {
  const errors = vi.spyOn(console, 'error').mockImplementation(() => undefined);
  onTestFinished(() => void vi.restoreAllMocks());
  const office = new SimulatedOffice({ protocol: 'hocuspocus' });
  await office.openAll('current');
  expect(errors).not.toHaveBeenCalled();

  const { send } = VirtualSocket.prototype;
  const start = Buffer.from(OLD_LOGIN);
  vi.spyOn(VirtualSocket.prototype, 'send').mockImplementation(function (frame) {
    send.call(this, start.equals(frame.subarray(0, start.length)) ? OLD_LOGIN : frame);
  });
  const saved = { doc: await office.document('old') };
  const old = office.open('old', { room: 'old' });
  await office.sim.run(1000);
  office.crash('current');
  old.write('a');
  await office.sim.run(10_000);

  expect(errors.mock.calls.map(String)).toEqual([
    expect.stringMatching(/sharedSocket\(\).*older than version 4.*Upgrade/),
  ]);
  expect(textOf(saved)).toBe('a');
});
