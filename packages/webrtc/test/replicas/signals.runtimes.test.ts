// Stops the guides' replicas in the middle of a step, as Ctrl-C or a service manager does.
import { createSignalingServer } from '@doyen/signaling/node';
import { describe, test } from 'vitest';
import { npmStart } from '../../../../test-support/programs/npm-start.ts';
import { readSnippet } from '../../../../test-support/snippet.mjs';
import { createSecret } from '../../src/index.ts';

const JOB = `
  async function checkMail({ signal }) {
    console.log('started');
    await new Promise((resolve) => (signal.onabort = resolve));
    console.log('stopping');
    await new Promise((resolve) => process.stdin.once('data', resolve));
    console.log('finished');
  }`;

const REPLICAS = {
  'websocket()': readSnippet('docs/guide/edge-workers.md', 'PEERS'),
  'webrtc()': `const signaling = process.env.SIGNALING;
    ${readSnippet('docs/guide/devices.md', 'node-datachannel/polyfill')}
    void node.leadership.lead(checkMail);`,
};

describe.runIf(process.platform === 'linux').each(Object.entries(REPLICAS))('%s', (_, code) => {
  test.concurrent.for(['SIGINT', 'SIGTERM'])(
    'J3: under npm start, a replica finishes its step after %s',
    { timeout: 60_000 },
    async (signal, context) => {
      const signaling = createSignalingServer({ iceServers: [] });
      context.onTestFinished(() => signaling.close());
      const { url } = await signaling.listen({ port: 0 });
      // That server refuses a replica, which then leads alone.
      const env = { PORT: '0', PEERS: url, SIGNALING: url, SECRET: createSecret() };
      const program = { contents: JOB + code, resolveDir: import.meta.dirname, env };
      const replica = await npmStart(program, context);
      await replica.waitForOutput(/started/);

      replica.signalGroup(signal);
      // The kernel merges npm's signal with the first if both are pending, so send a later one too.
      await replica.waitForOutput(/stopping/);
      replica.signalGroup(signal);
      replica.stdin.end('The step can finish now.');

      await replica.closed;
      context.expect(replica.output()).toContain('finished');
    },
  );
});
