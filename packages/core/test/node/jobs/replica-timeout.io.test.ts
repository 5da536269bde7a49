import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { transform } from 'esbuild';
import { expect, test } from 'vitest';
import { readSnippet } from '../../../../../test-support/snippet.mjs';

test("a replica's request times out even if garbage is collected meanwhile", async () => {
  const job = readSnippet('docs/guide/edge-workers.md', 'function checkMail')
    .replace(/'https:.*?'/, 'url')
    .replace('10_000', '500');
  const program = `
    import { once } from 'node:events';
    import { createServer } from 'node:http';
    ${job}
    const server = createServer(() => undefined).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const url = 'http://127.0.0.1:' + server.address().port;
    setInterval(gc, 50);
    await checkMail({ sleep: async () => undefined }).catch(console.error);
    process.exit();`;

  const { code } = await transform(program, { loader: 'ts' });
  const args = ['--expose-gc', '--input-type=module', '--eval', code];
  const { stderr } = await promisify(execFile)(process.execPath, args, { timeout: 30_000 });
  expect(stderr).toContain('TimeoutError');
});
