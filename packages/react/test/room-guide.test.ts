// @vitest-environment jsdom
import { fakeTabs } from '@doyen/core/testing';
import { useLead } from '@doyen/react';
import { type RoomSnapshot, useRoom } from '@doyen/react/room';
import { createSecret, joinRoom } from '@doyen/room';
import { cleanup, configure, renderHook, waitFor } from '@testing-library/react';
import { useEffect, useState } from 'react';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { answerQuestions } from '../../../examples/host-answers/host.ts';
import { definition, type QuestionRoom } from '../../../examples/host-answers/questions.ts';
import { readSnippet } from '../../../test-support/snippet.mjs';

const signaling = 'ws://127.0.0.1:9/v1';
const guide = (marker: string) => readSnippet('docs/guide/invitations.md', marker);

configure({ asyncUtilTimeout: 10_000, reactStrictMode: true });
beforeEach(() => fakeTabs().close);
afterEach(() => {
  cleanup();
  vi.unstubAllGlobals();
});

/** Runs a guide's code with `scope` in place of its imports. */
function run<Result>(code: string, scope: object): Result {
  const names = { useRoom, joinRoom, definition, signaling, ...scope };
  const body = code.replace(/^import .*|^export /gm, '');
  return new Function(...Object.keys(names), body)(...Object.values(names));
}

test("the host's job sends each later question once", async () => {
  const fetch = vi.fn(async () => Response.json({ answer: 'Yes' }));
  vi.stubGlobal('fetch', fetch);
  const secret = createSecret();
  const code = `${readSnippet('docs/guide/side-effects.md', 'useLead(')} return room;`;
  const { result } = renderHook(() =>
    run<QuestionRoom | undefined>(code, { useLead, answerQuestions, user: 'ada', secret }),
  );
  await waitFor(() => expect(result.current?.node.leadership.isSelf).toBe(true));

  const guest = await joinRoom({ ...definition, cluster: 'questions', secret, signaling });
  for (const text of ['Tea?', 'Milk?']) {
    await guest.actions.ask(text);
    await waitFor(() =>
      expect(guest.value.questions.at(-1)).toMatchObject({ text, answer: 'Yes' }),
    );
  }
  expect(fetch).toHaveBeenCalledTimes(2);
});

test('a header that stays mounted does not keep the page in the previous room', async () => {
  const code = `${guide('function useBoard')} return useBoard;`;
  const useBoard = run<(secret: string) => RoomSnapshot<QuestionRoom> | null>(code, {});
  const mount = (secret: string) => renderHook(useBoard, { initialProps: secret });
  const [first, second] = [createSecret(), createSecret()];
  const header = mount(first);
  await waitFor(() => expect(header.result.current).not.toBeNull());
  const cluster = String(header.result.current?.room.node.cluster);
  const stayer = await joinRoom({ ...definition, cluster, secret: first, signaling });

  header.rerender(second);
  const board = mount(second);
  await waitFor(() => expect(board.result.current).not.toBeNull());
  await board.result.current?.actions.ask('second');
  await stayer.actions.ask('first');

  expect(stayer.value.questions).toMatchObject([{ text: 'first' }]);
  await waitFor(() =>
    expect(header.result.current?.value.questions).toMatchObject([{ text: 'second' }]),
  );
  expect(cluster).not.toContain(first.slice(0, 9));
});

test('Next.js keeps an invitation through a login, but not once its board is open', async () => {
  const next = (marker: string) => readSnippet('docs/guide/frameworks.md', marker);
  const route = next('function RoomRoute')
    .replace(/const wanted.*/, guide('// In RoomRoute'))
    .replace(/ && <Room .*\/>/, '');
  // As in Next.js, a link to the current address leaves the query's object unchanged.
  const query = new URLSearchParams();
  const scope = { createSecret, useEffect, useState, useSearchParams: () => query };
  const RoomRoute = run<() => string>(`${route} return RoomRoute;`, scope);

  async function openWithoutSecret() {
    history.pushState({}, '', '/board');
    const view = renderHook(RoomRoute);
    await waitFor(() => expect(view.result.current).not.toBe(''));
    await waitFor(() => expect(sessionStorage).toHaveLength(0));
    return view;
  }

  history.pushState({}, '', '/board#room=invited');
  const hook = `${next('// instrumentation-client.js')} return onRouterTransitionStart;`;
  const clickLink = run<(url: string) => void>(hook, {});
  clickLink('/login');
  const board = await openWithoutSecret();
  expect(board.result.current).toBe('invited');

  clickLink('/board#room=invited');
  board.unmount();
  expect((await openWithoutSecret()).result.current).not.toBe('invited');
});
