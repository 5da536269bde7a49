import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { readSnippet } from '../../../../test-support/snippet.mjs';

/** Returns a block of the README, which uses the stubs of `readme-app.ts`. */
export function readme(marker: string): string {
  return `const { console, fetch } = stubs;\n${readSnippet('README.md', marker)}`;
}

/** Replaces the `join()` of the README's job with the one for devices, as the README says to. */
export function jobAmongDevices(job: string): string {
  return readme('webrtc(') + job.slice(job.indexOf('leadership.lead('));
}

/** Bundles the snippet with its own imports. Only the signaling server's address differs. */
export async function bundleSnippet(snippet: string, signaling: string): Promise<string> {
  const { outputFiles } = await build({
    stdin: {
      contents: snippet.replace('ws://127.0.0.1:8787/v1', signaling),
      loader: 'ts',
      resolveDir: fileURLToPath(new URL('.', import.meta.url)),
    },
    bundle: true,
    write: false,
    format: 'esm',
    conditions: ['doyen-source'],
  });
  return outputFiles[0]?.text ?? '';
}
