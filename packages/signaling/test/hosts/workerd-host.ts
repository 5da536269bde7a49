import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { startWorkerd } from '../../../../test-support/programs/workerd.mjs';
import type { HubMetrics } from '../../src/hub/hub.ts';
import type { Host } from './host.ts';
import { OPTIONS } from './options.ts';

/** Durable Objects running in workerd. */
export interface WorkerdHost extends Host {
  /** Also returns the object's id and its number of stored records. */
  metrics(
    url: string,
    room: string,
  ): Promise<HubMetrics & { readonly id: string; readonly stored: number }>;
  /** Returns how many times the object was constructed, without waking it. */
  makes(id: string): Promise<number>;
  /** Kills the runtime and restarts it with the same storage. */
  restart(): Promise<void>;
}

export async function startWorkerdHost(): Promise<WorkerdHost> {
  const folder = mkdtempSync(path.join(tmpdir(), 'doyen-signaling-'));
  const printed: string[] = [];
  const print = (text: string): void => void printed.push(text);
  const start = (port: number) => startWorkerd({ folder, source: SOURCE, objects, port, print });
  let runtime = await start(0);
  const { port } = runtime;
  const base = `127.0.0.1:${port}`;
  const ask = async (place: string) => (await fetch(`http://${base}/${place}`)).json() as never;
  return {
    // workerd hangs up only on the object's next event or hibernation.
    isLateToHangUp: true,
    serve: async (options) => `ws://${base}/${options}/v1`,
    metrics: async (url, room) => ask(`${url.split('/')[3]}/metrics/${room}`),
    async remove(url, who) {
      await fetch(`http://${base}/${url.split('/')[3]}/remove`, {
        method: 'POST',
        body: JSON.stringify(who),
      });
    },
    hookCalls: async () => ask('hookCalls'),
    makes: async (id) => (await ask('makes'))[id],
    printed: () => printed.splice(0).join(''),
    async restart() {
      await runtime.kill();
      runtime = await start(port);
    },
    async close() {
      await runtime.kill();
      rmSync(folder, { recursive: true });
    },
  };
}

const names = Object.keys(OPTIONS);
const objects = Object.fromEntries(names.map((name) => [name, name]));
/** The worker exports a class of rooms for each set of options. */
const SOURCE = {
  stdin: {
    contents: [
      "import worker, { roomWith } from './worker.ts';",
      'export default worker;',
      ...names.map((name) => `export const ${name} = roomWith('${name}');`),
    ].join('\n'),
    loader: 'ts',
    resolveDir: import.meta.dirname,
  },
} as const;
