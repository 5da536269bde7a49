import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import * as Y from 'yjs';
import { freePort } from '../../../test-support/programs/free-port.mjs';

/** Runs a printed server in a folder of its own. */
export class Deployment {
  readonly origin: string;
  readonly folder: string;
  #file: string;
  #stop = async (_signal: NodeJS.Signals): Promise<unknown> => undefined;

  static async start(file = 'server.ts'): Promise<Deployment> {
    const folder = await mkdtemp(path.join(tmpdir(), 'doyen-notes-'));
    const deployment = new Deployment(file, folder, await freePort());
    await deployment.resume();
    return deployment;
  }

  private constructor(file: string, folder: string, port: number) {
    this.#file = path.resolve(import.meta.dirname, '..', file);
    this.folder = folder;
    this.origin = `http://127.0.0.1:${port}`;
  }

  async resume(): Promise<void> {
    const child = spawn(process.execPath, [this.#file], {
      cwd: this.folder,
      env: { ...process.env, HOST: '127.0.0.1', PORT: new URL(this.origin).port },
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const exited = once(child, 'exit');
    this.#stop = (signal) => {
      child.kill(signal);
      return exited;
    };

    const failure = exited.then(() => Promise.reject(new Error('The server did not start.')));
    await Promise.race([once(child.stdout, 'data'), failure]);
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await this.#stop(signal);
  }

  async restartAs(file: string): Promise<void> {
    await this.stop();
    this.#file = path.resolve(import.meta.dirname, '..', file);
    await this.resume();
  }

  endSessions(): void {
    using db = new DatabaseSync(path.join(this.folder, 'sessions.sqlite'));
    db.exec('DELETE FROM sessions');
  }

  async publish(files: Record<string, string>): Promise<void> {
    await mkdir(path.join(this.folder, 'dist'));
    for (const [name, text] of Object.entries(files)) {
      await writeFile(path.join(this.folder, 'dist', name), text);
    }
  }

  openDatabase(): DatabaseSync {
    return new DatabaseSync(path.join(this.folder, 'notes.sqlite'), { timeout: 5000 });
  }

  /** Returns a note as the database has it. */
  stored(owner: string, name: string): Y.Doc {
    using db = this.openDatabase();
    const where = 'WHERE owner = ?1 AND name = ?2';
    const query = `SELECT state FROM notes ${where} UNION ALL SELECT edit FROM edits ${where}`;
    const doc = new Y.Doc();
    for (const { state } of db.prepare(query).all(owner, name)) {
      if (state) Y.applyUpdate(doc, state as Uint8Array);
    }
    return doc;
  }

  /** Returns the text of a user's stored notes, in alphabetical order. */
  textsOf(owner: string): string[] {
    using db = this.openDatabase();
    const query = "SELECT name FROM notes WHERE owner = ? AND name != 'list' AND state NOT NULL";
    const texts = db
      .prepare(query)
      .all(owner)
      .map(({ name }) => this.stored(owner, String(name)).getXmlFragment('default').toString())
      .map((xml) => xml.replaceAll(/<.*?>/g, ''));
    return texts.sort();
  }

  async close(): Promise<void> {
    await this.stop();
    await rm(this.folder, { recursive: true, force: true });
  }
}
