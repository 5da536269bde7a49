// @vitest-environment jsdom
import { type SharedContext, shared } from '@doyen/core/shared';
import { fakeTabs } from '@doyen/core/testing';
import { useListen, useShared } from '@doyen/react';
import { cleanup, configure, render, renderHook, waitFor } from '@testing-library/react';
import { Activity, createElement } from 'react';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';

configure({ asyncUtilTimeout: 10_000, reactStrictMode: true });

beforeEach(() => fakeTabs().close);
afterEach(cleanup);

function Chat({ chat, heard, isOn }) {
  useListen(isOn ? chat : null, (text) => heard.push(text), {
    onGap: () => heard.push(`gap while ${chat.getSnapshot().status}`),
  });
  return null;
}

function setUp() {
  const heard: string[] = [];
  const chat = shared(
    crypto.randomUUID(),
    ({ emit }: SharedContext<undefined, string>) => ({ say: (text: string) => emit(text) }),
    { keyed: false, idleTimeoutMs: 0 },
  );
  const view = (isVisible: boolean, isOn = true) =>
    createElement(
      Activity,
      { mode: isVisible ? 'visible' : 'hidden' },
      createElement(Chat, { chat, heard, isOn }),
    );
  return { chat, heard, view, ...render(view(true)) };
}

test.each([
  ['<Activity> has hidden it', false, true],
  ['it was passed null', true, false],
])('H15a: useListen() reports one gap after %s', async (_, isVisible, isOn) => {
  const { chat, heard, view, rerender } = setUp();
  onTestFinished(chat.subscribe(vi.fn()));
  await chat.api.say('first');

  rerender(view(isVisible, isOn));
  await chat.api.say('missed');
  rerender(view(true));
  await chat.api.say('last');
  await waitFor(() => expect(heard).toEqual(['first', 'gap while ready', 'last']));
});

test('H15a: if the resource has closed meanwhile, the gap waits until it is open', async () => {
  const { chat, heard, view, rerender } = setUp();
  await chat.api.say('first');

  rerender(view(false));
  await waitFor(() => expect(chat.getSnapshot().status).toBe('connecting'));
  rerender(view(true));
  await waitFor(() => expect(heard).toEqual(['first', 'gap while ready']));
});

test.each([
  [42, 2],
  [null, 0],
  [undefined, 0],
])('H11a: the hooks log the key %s %i times', (key, count) => {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const inbox = shared(crypto.randomUUID(), () => undefined)(key as never);

  const hooks = [() => useShared(inbox), () => useListen(inbox, vi.fn())];
  const loud = hooks.filter((hook) => {
    warn.mockClear();
    renderHook(hook);
    return warn.mock.calls.length > 0;
  });
  expect(loud).toHaveLength(count);
});
