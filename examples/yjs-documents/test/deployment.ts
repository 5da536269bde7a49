import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import * as Y from 'yjs';
import { freePort } from '../../../test-support/programs/free-port.mjs';

/** Runs the printed server in a folder of its own. */
export class Deployment {
  readonly origin: string;
  readonly #folder: string;
  #stop = async (): Promise<unknown> => undefined;

  static async start(): Promise<Deployment> {
    const folder = await mkdtemp(path.join(tmpdir(), 'doyen-notes-'));
    const deployment = new Deployment(folder, await freePort());
    await deployment.resume();
    return deployment;
  }

  private constructor(folder: string, port: number) {
    this.#folder = folder;
    this.origin = `http://127.0.0.1:${port}`;
  }

  async resume(): Promise<void> {
    const child = spawn(process.execPath, [path.join(import.meta.dirname, '../server.ts')], {
      cwd: this.#folder,
      env: { ...process.env, HOST: '127.0.0.1', PORT: new URL(this.origin).port },
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const exited = once(child, 'exit');
    this.#stop = () => {
      child.kill('SIGTERM');
      return exited;
    };

    const failure = exited.then(() => Promise.reject(new Error('The server did not start.')));
    await Promise.race([once(child.stdout, 'data'), failure]);
  }

  async stop(): Promise<void> {
    await this.#stop();
  }

  /** Returns the text of a user's stored notes, in alphabetical order. */
  textsOf(owner: string): string[] {
    using db = new DatabaseSync(path.join(this.#folder, 'notes.sqlite'), { timeout: 5000 });
    const query = "SELECT state FROM notes WHERE owner = ? AND name != 'list' AND state NOT NULL";
    const texts = db
      .prepare(query)
      .all(owner)
      .map(({ state }) => {
        const doc = new Y.Doc();
        Y.applyUpdate(doc, state as Uint8Array);
        return doc.getXmlFragment('default').toString().replaceAll(/<.*?>/g, '');
      });
    return texts.sort();
  }

  async close(): Promise<void> {
    await this.stop();
    await rm(this.#folder, { recursive: true, force: true });
  }
}
