import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { WebSocket } from 'ws';
import { connectSignaling, type SignalingClient } from '../../src/internal.ts';
import type { ClientName } from '../hosts/backplanes.ts';
import { Broker } from '../hosts/broker.ts';
import { untilFetched } from '../once.ts';

/** A server instance in a child process. */
export class Instance {
  readonly url: string;
  readonly #child: ChildProcess;

  constructor(url: string, child: ChildProcess) {
    this.url = url;
    this.#child = child;
  }

  /** Fetches `/readyz`. */
  async readiness(): Promise<{ code: number; status: string; instances: number }> {
    const response = await fetch(`${this.url.replace('ws', 'http').replace('/v1', '')}/readyz`);
    return { code: response.status, ...(await response.json()) };
  }

  /**
   * `SIGTERM` requests a graceful shutdown. The other signals kill, pause or resume the process.
   */
  async signal(name: 'SIGTERM' | 'SIGKILL' | 'SIGSTOP' | 'SIGCONT'): Promise<void> {
    const exited = once(this.#child, 'exit');
    this.#child.kill(name);
    if (name === 'SIGTERM' || name === 'SIGKILL') await exited;
  }
}

/** Server instances on a real broker, with load-balanced clients. */
export class Deployment {
  readonly broker: Broker;
  /** The round-robin pool for `connect()`. */
  readonly instances: Instance[] = [];
  readonly #children: ChildProcess[] = [];
  readonly #clients: SignalingClient[] = [];
  #turn = 0;

  static async start(client: ClientName, count: number): Promise<Deployment> {
    const deployment = new Deployment(await Broker.start(client));
    await Promise.all(Array.from({ length: count }, () => deployment.add()));
    await deployment.agreed();
    return deployment;
  }

  private constructor(broker: Broker) {
    this.broker = broker;
  }

  async add(namespace = 'default'): Promise<Instance> {
    const program = path.join(import.meta.dirname, 'program.ts');
    const child = spawn(
      process.execPath,
      ['--conditions=doyen-source', program, this.broker.client, this.broker.at, namespace],
      { stdio: ['ignore', 'pipe', 'ignore'] },
    );
    this.#children.push(child);
    const [url] = await once(createInterface({ input: child.stdout }), 'line');
    const instance = new Instance(url, child);
    this.instances.push(instance);
    return instance;
  }

  /** Takes an instance out of the pool. */
  remove(instance: Instance): void {
    this.instances.splice(this.instances.indexOf(instance), 1);
  }

  /** Waits until each instance shares its rooms with all others. */
  async agreed(): Promise<void> {
    const hasConverged = async (instance: Instance) => {
      const { code, instances } = await instance.readiness();
      return code === 200 && instances === this.instances.length;
    };
    await untilFetched(
      async () => (await Promise.all(this.instances.map(hasConverged))).every(Boolean),
      20_000,
    );
  }

  /** Connects a client to `at`, or by default to the next instance on each attempt. */
  connect(room: string, at?: Instance): SignalingClient {
    const next = (): string => {
      this.#turn += 1;
      return (at ?? this.instances[this.#turn % this.instances.length])?.url ?? '';
    };
    class Balanced extends WebSocket {
      constructor(address: string, protocol?: string) {
        super(address.replace(ANY, next()), protocol);
      }
    }
    const client = connectSignaling({ url: ANY, room, WebSocket: Balanced });
    this.#clients.push(client);
    return client;
  }

  async close(): Promise<void> {
    for (const client of this.#clients) client.close();
    for (const child of this.#children) child.kill('SIGKILL');
    await this.broker.close();
  }
}

/** A placeholder for the load balancer's URL. */
const ANY = 'ws://any.example/v1';
