// @vitest-environment jsdom
import { fakeTabs } from '@doyen/core/testing';
import { useRoom } from '@doyen/react/room';
import { joinRoom } from '@doyen/room';
import { render, screen } from '@testing-library/react';
import { onTestFinished, test } from 'vitest';

const joinLikes = (options: { cluster: string; user?: string }) =>
  joinRoom({
    ...options,
    signaling: 'wss://signal.example/v1',
    initial: [] as string[],
    actions: { like: (draft, _, call) => draft.push(call.from.user) },
  });
const Likes = () => <p>{useRoom('likes', joinLikes)?.preview.join()}</p>;

test("shows another member's like", async () => {
  onTestFinished(fakeTabs().close);
  onTestFinished(render(<Likes />).unmount);
  const bob = await joinLikes({ cluster: 'likes', user: 'Bob' });
  await bob.actions.like();
  await screen.findByText('Bob');
});
