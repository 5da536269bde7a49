// @vitest-environment jsdom
import { fakeTabs } from '@doyen/core/testing';
import { useRoom } from '@doyen/react/room';
import { createSecret, defineRoom, joinRoom } from '@doyen/room';
import { render, screen } from '@testing-library/react';
import { onTestFinished, test } from 'vitest';

const likes = defineRoom({
  initial: [] as string[],
  actions: { like: (draft, _, call) => draft.push(call.from.user) },
});
const secret = createSecret();
const joinLikes = (options: { cluster: string; user?: string }) =>
  joinRoom({ ...options, ...likes, secret, signaling: 'wss://signal.example/v1' });
const Likes = () => <p>{useRoom('likes', joinLikes)?.preview.join()}</p>;

test("shows another member's like", async () => {
  onTestFinished(fakeTabs().close);
  onTestFinished(render(<Likes />).unmount);
  const bob = await joinLikes({ cluster: 'likes', user: 'Bob' });
  await bob.actions.like();
  await screen.findByText('Bob');
});
