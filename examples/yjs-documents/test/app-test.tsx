// @vitest-environment jsdom
import 'fake-indexeddb/auto';
import { fakeTabs } from '@doyen/core/testing';
import { fireEvent, render, screen } from '@testing-library/react';
import { expect, onTestFinished, test, vi } from 'vitest';
import { App } from '../app.tsx';
import { notesOf } from '../notes.ts';

class SilentSocket extends EventTarget {
  close = vi.fn();
}
vi.stubGlobal('WebSocket', SilentSocket);
vi.stubGlobal('fetch', () => new Promise(() => undefined));

test('keeps a new note on the device', async () => {
  const user = crypto.randomUUID(); // each user has their own database
  onTestFinished(fakeTabs().close);
  onTestFinished(() => notesOf(user).forget({ discardEdits: true }));
  onTestFinished(render(<App user={user} />).unmount);

  await screen.findByLabelText('Search');
  fireEvent.change(screen.getByLabelText('Title'), { target: { value: 'Groceries' } });
  fireEvent.click(screen.getByText('Add note'));

  await screen.findByText('Not uploaded yet');
  expect((await notesOf(user).listCopies()).size).toBe(2); // the note and the list
});
