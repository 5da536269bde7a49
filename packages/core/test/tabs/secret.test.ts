import { expect, onTestFinished, test } from 'vitest';
import { type TabsOptions, tabs } from '../../src/engines/tabs/index.ts';
import { join } from '../../src/index.ts';
import { createSecret } from '../../src/transport/secret.ts';

test('W6 tabs({ secret }) links only nodes with the same secret', async () => {
  const [cluster, secret] = [crypto.randomUUID(), createSecret()];
  const open = async (id: string, options: TabsOptions) => {
    const node = await join({ cluster, id, transport: tabs(options) });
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
  expect(() => tabs({ secret: 'password' })).toThrow('createSecret()');
});
