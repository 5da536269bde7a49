// @vitest-environment jsdom
import { isDeepStrictEqual } from 'node:util';
import { join } from '@doyen/core/tabs';
import { type FakeTabs, fakeTabs } from '@doyen/core/testing';
import { useReplicated, useReplicatedReady } from '@doyen/react/room';
import { replicated } from '@doyen/room/replicated';
import {
  act,
  cleanup,
  configure,
  fireEvent,
  render,
  renderHook,
  screen,
  waitFor,
} from '@testing-library/react';
import { createElement } from 'react';
import { renderToString } from 'react-dom/server';
import { afterEach, beforeEach, expect, expectTypeOf, test, vi } from 'vitest';
import { openSeats, Theater } from './readme/seats.tsx';

configure({ asyncUtilTimeout: 10_000, reactStrictMode: true });

let tabs: FakeTabs;
beforeEach(() => {
  tabs = fakeTabs();
  return tabs.close;
});
afterEach(cleanup);

type Team = 'red' | 'blue';

async function openScores(cluster = 'game') {
  const initial = { red: { points: 0 }, blue: { points: 0 } };
  return replicated(await join({ cluster }), 'scores', initial, {
    actions: { score: (draft, team: Team) => ++draft[team].points },
  });
}

test('returns the whole value without a selector', async () => {
  const scores = await openScores();
  const { result } = renderHook(() => useReplicated(scores));
  expectTypeOf(result.current).toEqualTypeOf(scores.value);
  expect(result.current.red.points).toBe(0);
  await act(() => scores.actions.score('red'));
  expect(result.current).toBe(scores.value);
});

test('rerenders only when the selection changes', async () => {
  const scores = await openScores();
  await scores.ready();
  const useRed = vi.fn(() => useReplicated(scores, ({ red }) => red));
  const { result } = renderHook(useRed);
  useRed.mockClear();
  await act(() => scores.actions.score('blue'));
  expect(useRed).not.toHaveBeenCalled();
  await act(() => scores.actions.score('red'));
  expect(result.current).toEqual({ points: 1 });
});

test('an inline selector may return new objects and read props', async () => {
  const scores = await openScores();
  const { result, rerender } = renderHook(
    (team) => useReplicated(scores, (value) => [value[team].points]),
    { initialProps: 'red' as Team },
  );
  expectTypeOf(result.current).toEqualTypeOf<number[]>();
  await act(() => scores.actions.score('red'));
  expect(result.current).toEqual([1]);
  rerender('blue');
  expect(result.current).toEqual([0]);
});

test('isEqual keeps a selection across changes and renders', async () => {
  const scores = await openScores();
  const useRed = vi.fn(() => useReplicated(scores, ({ red }) => [red.points], isDeepStrictEqual));
  const { result, rerender } = renderHook(useRed);
  const first = result.current;
  useRed.mockClear();
  await act(() => scores.actions.score('blue'));
  expect(useRed).not.toHaveBeenCalled();
  rerender();
  expect(result.current).toBe(first);
  await act(() => scores.actions.score('red'));
  expect(result.current).toEqual([1]);
});

test("accepts null, and never keeps another state's selection", async () => {
  const [first, second] = [await openScores('first'), await openScores('second')];
  await first.actions.score('red');
  const isAlwaysEqual = () => true;
  const { result, rerender } = renderHook(
    (scores) => useReplicated(scores, ({ red }) => red.points, isAlwaysEqual),
    { initialProps: null as typeof first | null },
  );
  expectTypeOf(result.current).toEqualTypeOf<number | undefined>();
  const seen = [null, first, second, null].map((scores) => {
    rerender(scores);
    return result.current;
  });
  expect(seen).toEqual([undefined, 1, 0, undefined]);
});

test('stops selecting after unmounting', async () => {
  const scores = await openScores();
  const selector = vi.fn();
  renderHook(() => useReplicated(scores, selector)).unmount();
  selector.mockClear();
  await scores.actions.score('red');
  expect(selector).not.toHaveBeenCalled();
});

test('reports readiness even if the value is still the initial one', async () => {
  const scores = await openScores();
  const { result } = renderHook(() => useReplicatedReady(scores));
  expect(result.current).toBe(false);
  await waitFor(() => expect(result.current).toBe(true));
});

test('throws while rendering if the state cannot become ready', async () => {
  const old = await join({ cluster: 'game' });
  await replicated(old, 'scores', {}, { actions: {} }).ready();
  await old.leave();
  const migrate = () => JSON.parse('broken');
  const options = { actions: {}, version: 1, migrate };
  const scores = replicated(await join({ cluster: 'game' }), 'scores', {}, options);
  renderHook(() => useReplicatedReady(scores));
  const settle = async () => await act(() => Promise.allSettled([scores.ready()]));
  await expect(settle()).rejects.toMatchObject({ code: 'migration-failed' });
});

test('leaving before the state is ready is not an error', async () => {
  const node = await join({ cluster: 'theater', candidate: false });
  const seats = openSeats(node);
  const { result } = renderHook(() => useReplicatedReady(seats));
  await act(() => node.leave());
  expect(result.current).toBe(false);
});

function Points({ state }: { state: Awaited<ReturnType<typeof openScores>> | null }) {
  return useReplicated(state, ({ red }) => red.points) ?? 'none';
}

test('renders on the server, with or without a state', async () => {
  const scores = await openScores();
  expect(renderToString(createElement(Points, { state: null }))).toBe('none');
  expect(renderToString(createElement(Points, { state: scores }))).toBe('0');
});

test('the documented recipe hydrates without a mismatch', async () => {
  const container = document.body.appendChild(document.createElement('div'));
  container.innerHTML = renderToString(createElement(Theater));
  expect(container.textContent).toBe('Loading…');
  const onRecoverableError = vi.fn();
  render(createElement(Theater), { container, hydrate: true, onRecoverableError });
  await screen.findByText('A1 is free');
  expect(onRecoverableError).not.toHaveBeenCalled();
});

test('the documented recipe keeps its purchases when the leading tab crashes', async () => {
  const leader = tabs.open();
  await openSeats(await leader.join({ cluster: 'theater' })).actions.buy('A1');
  const { container } = render(createElement(Theater));
  await screen.findByText('A1 is sold');
  fireEvent.click(screen.getByText('A2 is free'));
  leader.crash();
  await screen.findByText('A2 is sold');
  expect(container.textContent).toBe('A1 is soldA2 is soldA3 is free');
});
