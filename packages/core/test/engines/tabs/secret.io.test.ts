import { expect, onTestFinished, test } from 'vitest';
import { join } from '../../../src/index.ts';
import { type BroadcastChannelOptions, broadcastChannel } from '../../../src/transport/index.ts';
import { createSecret } from '../../../src/transport/secret.ts';

test('W6 broadcastChannel({ secret }) links only nodes with the same secret', async () => {
  const [cluster, secret] = [crypto.randomUUID(), createSecret()];
  const open = async (id: string, options: BroadcastChannelOptions) => {
    const node = await join({ cluster, id, transport: broadcastChannel(options) });
    onTestFinished(() => node.leave());
    await node.ready();
    return () => node.members.map((member) => member.id);
  };
  const rosters = await Promise.all([
    open('public', {}),
    open('other', { secret: createSecret() }),
    open('a', { secret }),
    open('b', { secret }),
  ]);
  await expect
    .poll(() => rosters.map((read) => read()), { timeout: 10_000 })
    .toEqual([['public'], ['other'], ['a', 'b'], ['a', 'b']]);
  expect(() => broadcastChannel({ secret: 'password' })).toThrow('createSecret()');
});
