import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../programs/free-port.mjs';
import { ProcessGroup } from './process-group.ts';

/** One session of the classic WebDriver protocol, with the driver and the browser behind it. */
export class WebDriverSession {
  readonly group: ProcessGroup;
  readonly #url: string;
  /** A session has one current window, so its commands cannot overlap. */
  #last: Promise<unknown> = Promise.resolve();

  private constructor(group: ProcessGroup, url: string) {
    this.group = group;
    this.#url = url;
  }

  /** Starts a driver that accepts `--port`, and a browser with the given capabilities. */
  static async start(options: {
    file: string;
    env: Readonly<Record<string, string>>;
    capabilities: object;
  }): Promise<WebDriverSession> {
    const port = await freePort();
    const group = new ProcessGroup(options.file, [`--port=${port}`], options.env);
    try {
      const url = `http://127.0.0.1:${port}`;
      await untilReady(url);
      const capabilities = { alwaysMatch: options.capabilities };
      const { sessionId } = await request<{ sessionId: string }>(`${url}/session`, {
        capabilities,
      });
      return new WebDriverSession(group, `${url}/session/${sessionId}`);
    } catch (error) {
      await group.kill();
      throw error;
    }
  }

  /** Sends commands to one window, with exclusive use of the session. */
  in<Result>(handle: string, run: (send: Send) => Promise<Result>): Promise<Result> {
    const send: Send = (command, body) => request(`${this.#url}/${command}`, body);
    const result = this.#last.then(async () => {
      await send('window', { handle });
      return run(send);
    });
    this.#last = result.catch(() => undefined);
    return result;
  }

  /** The window that the session began with. */
  firstWindow(): Promise<string> {
    return request(`${this.#url}/window`);
  }
}

/** Uses POST with a body, DELETE with `null`, and GET otherwise. */
export type Send = <Result>(command: string, body?: object | null) => Promise<Result>;

async function request<Result>(url: string, body?: object | null): Promise<Result> {
  const method = body ? 'POST' : body === null ? 'DELETE' : 'GET';
  const response = await fetch(url, { method, ...(body && { body: JSON.stringify(body) }) });
  const { value } = (await response.json()) as { value: Result & { message?: string } };
  if (!response.ok) throw new Error(`${method} ${url}: ${value.message}`);
  return value;
}

async function untilReady(url: string): Promise<void> {
  for (const endMs = performance.now() + START_LIMIT_MS; ; await sleep(20)) {
    const status = await fetch(`${url}/status`).catch((error: unknown) => error);
    if (status instanceof Response) return;
    if (performance.now() > endMs) throw status;
  }
}

const START_LIMIT_MS = 20_000;
