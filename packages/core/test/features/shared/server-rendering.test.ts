import { expect, it, onTestFinished, vi } from 'vitest';
import { shared } from '../../../src/features/shared/index.ts';

it('H1: a server renders the initial value, runs nothing, and rejects calls with a remedy', async () => {
  const factory = vi.fn(() => ({ ping: () => 'pong' }));
  const resource = shared('server', factory, { keyed: false, initial: 7 });
  const seen: unknown[] = [];
  resource.subscribe((snapshot) => seen.push(snapshot))();
  expect(seen).toMatchObject([{ status: 'connecting', value: 7, isLeader: false }]);
  expect(seen[0]).toBe(resource.getServerSnapshot());
  await expect(resource.api.ping()).rejects.toMatchObject({
    code: 'unsupported',
    message: expect.stringMatching(/^server\.ping\(\) needs a browser/),
  });
  expect(factory).not.toHaveBeenCalled();
});

it('H1a: listening on a server logs nothing, even with a polyfilled document', () => {
  const warn = vi.spyOn(console, 'warn');
  onTestFinished(() => warn.mockRestore());
  vi.stubGlobal('document', {});

  shared('silent', () => undefined, { keyed: false }).listen(vi.fn());

  expect(warn).not.toHaveBeenCalled();
});

it('names a misspelled option', () => {
  expect(() => shared('typo', () => ({}), { verison: 1 } as never)).toThrow(
    'shared(): unknown option "verison"',
  );
});
