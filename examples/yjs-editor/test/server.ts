import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import * as Y from 'yjs';
import { freePort } from '../../../test-support/programs/free-port.mjs';

const example = path.join(import.meta.dirname, '..');

/** Runs the printed server in a folder of its own. */
export class Server {
  readonly origin: string;
  readonly documents: string;
  readonly #folder: string;
  #kill = async (): Promise<unknown> => undefined;

  static async start(edit = (source: string) => source): Promise<Server> {
    const folder = await mkdtemp(path.join(tmpdir(), 'doyen-pad-'));
    await symlink(path.join(example, 'dist'), path.join(folder, 'dist'));
    await symlink(path.join(example, 'node_modules'), path.join(folder, 'node_modules'));
    const source = readFileSync(path.join(example, 'server.mjs'), 'utf8');
    await writeFile(path.join(folder, 'server.mjs'), edit(source));

    const server = new Server(folder, await freePort());
    await server.resume();
    return server;
  }

  private constructor(folder: string, port: number) {
    this.#folder = folder;
    this.origin = `http://localhost:${port}`;
    this.documents = path.join(folder, 'documents');
  }

  async resume(): Promise<void> {
    const child = spawn(process.execPath, ['server.mjs'], {
      cwd: this.#folder,
      env: { ...process.env, PORT: new URL(this.origin).port },
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const exited = once(child, 'exit');
    this.#kill = () => {
      child.kill('SIGKILL');
      return exited;
    };

    const failure = exited.then(() => Promise.reject(new Error('The server did not start.')));
    await Promise.race([once(child.stdout, 'data'), failure]);
  }

  async kill(): Promise<void> {
    await this.#kill();
  }

  /** The text of each stored document. */
  get texts(): string[] {
    const names = existsSync(this.documents) ? readdirSync(this.documents) : [];
    return names
      .filter((name) => !name.endsWith('.new'))
      .map((name) => {
        const doc = new Y.Doc();
        Y.applyUpdate(doc, readFileSync(path.join(this.documents, name)));
        return doc.getText('text').toString();
      });
  }

  async close(): Promise<void> {
    await this.kill();
    await rm(this.#folder, { recursive: true, force: true });
  }
}
