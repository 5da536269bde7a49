import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Removal } from '@doyen/core/websocket';
import type { HubMetrics } from '../../src/hub/hub.ts';
import {
  type Backplane,
  createSignalingServer,
  type SignalingServer,
} from '../../src/node/server.ts';
import { until } from '../once.ts';
import type { ClientName } from './backplanes.ts';
import { Broker } from './broker.ts';
import type { Host } from './host.ts';
import { addressOf, startNode } from './node-host.ts';
import { OPTIONS, type OptionsName } from './options.ts';

const INSTANCES = 3;
// How many groups to prestart per option set. Otherwise every test would wait 2 s for discovery.
const GROUPS: Partial<Record<OptionsName, number>> = {
  none: 22,
  named: 3,
  logged: 3,
  cookie: 5,
  cookieListed: 1,
};
const DEFAULT_GROUPS = 2;

/** Instances in this process that share their rooms over a real broker. */
export async function startShared(client: ClientName): Promise<Host> {
  const [node, broker] = await Promise.all([startNode(), Broker.start(client)]);
  const groups: { readonly options: OptionsName; readonly group: Group; url?: string }[] = [];
  const start = async (options: OptionsName): Promise<void> => {
    const namespace = `group-${groups.length}`;
    const backplanes = Array.from({ length: INSTANCES }, () => broker.backplane(namespace));
    groups.push({ options, group: new Group(options, await Promise.all(backplanes)) });
  };
  for (const options of Object.keys(OPTIONS) as OptionsName[])
    for (let i = 0; i < (GROUPS[options] ?? DEFAULT_GROUPS); i += 1) await start(options);
  const groupAt = (url: string): Group => {
    const group = groups.find((each) => each.url === url)?.group;
    if (group === undefined) throw new Error(`nothing is served at ${url}`);
    return group;
  };
  return {
    ...node,
    async serve(options) {
      const free = groups.find((each) => each.options === options && each.url === undefined);
      if (free === undefined) throw new Error(`too few groups of instances with '${options}'`);
      free.url = await free.group.listen();
      return free.url;
    },
    metrics: async (url) => groupAt(url).metrics(),
    remove: (url, who) => groupAt(url).remove(who),
    async close() {
      await Promise.all(groups.map(({ group }) => group.close()));
      await broker.close();
      await node.close();
    },
  };
}

/** Instances behind a round-robin load balancer. */
class Group {
  readonly #front = createServer();
  readonly #servers: readonly SignalingServer[];
  #turn = 0;

  constructor(options: OptionsName, backplanes: readonly Backplane[]) {
    const backs = backplanes.map(() =>
      createServer((_, response) => response.writeHead(404).end()),
    );
    this.#servers = backplanes.map((backplane) =>
      createSignalingServer({ ...OPTIONS[options], address: addressOf, backplane }),
    );
    this.#servers.forEach((server, index) => {
      server.attach(backs[index] as (typeof backs)[number]);
    });
    for (const type of ['upgrade', 'request']) {
      this.#front.on(type, (...request) => {
        this.#turn += 1;
        backs[this.#turn % backs.length]?.emit(type, ...request);
      });
    }
  }

  async listen(): Promise<string> {
    const hasConverged = (server: SignalingServer) => readiness(server)['instances'] === INSTANCES;
    await until(() => this.#servers.every(hasConverged), 20_000);
    await new Promise<void>((resolve) => this.#front.listen(0, '127.0.0.1', resolve));
    return `ws://127.0.0.1:${(this.#front.address() as AddressInfo).port}/v1`;
  }

  metrics(): HubMetrics {
    const sum: Record<string, number> = {};
    for (const server of this.#servers)
      for (const [name, count] of Object.entries(server.metrics()))
        sum[name] = (sum[name] ?? 0) + count;
    return sum as unknown as HubMetrics;
  }

  /** Uses the next instance, which may not own the room. */
  async remove(who: Removal): Promise<void> {
    this.#turn += 1;
    await this.#servers[this.#turn % this.#servers.length]?.remove(who);
  }

  async close(): Promise<void> {
    await Promise.all(this.#servers.map((server) => server.close()));
    this.#front.close();
  }
}

/** Returns the `/readyz` response. */
function readiness(server: SignalingServer): Record<string, unknown> {
  let body = '';
  const response = { writeHead: () => undefined, end: (text: string) => (body = text) };
  server.handle({ url: '/readyz' } as IncomingMessage, response as unknown as ServerResponse);
  return JSON.parse(body);
}
