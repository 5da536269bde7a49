import { JSDOM } from 'jsdom';
import { expect, it, vi } from 'vitest';
import { isBrowser } from '../../src/platform/runtime.ts';

it('B9b: neither Node nor a server that has a DOM library is a browser', () => {
  expect(isBrowser()).toBe(false);

  const { window } = new JSDOM();
  vi.stubGlobal('window', window);
  vi.stubGlobal('document', window.document);
  vi.stubGlobal('Document', window.Document);
  expect(isBrowser()).toBe(false);
});
