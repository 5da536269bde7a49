#!/usr/bin/env node
import type { IncomingMessage } from 'node:http';
import { parseArgs } from 'node:util';
/** The `doyen-signaling` command, which runs a standalone server. */
import { formatValue } from '@doyen/core/internal';
import { connectRedis } from '../cluster/redis-connection.ts';
import { report } from '../hub/access.ts';
import { pathOf } from '../hub/gate.ts';
import { boundedServer, startListening } from './connections.ts';
import {
  createSignalingServer,
  DEFAULT_LIMITS,
  type LogEvent,
  type Origins,
  type SignalingServer,
  type SignalingServerOptions,
} from './server.ts';
import { checkServerOptions } from './server-options.ts';

const USAGE = `Usage: doyen-signaling [--help]

Runs a signaling server until SIGINT or SIGTERM. It is told by the environment:

  HOST          address to listen on (127.0.0.1)
  PORT          port to listen on, 0 for any free one (8787)
  ORIGINS       pages that may connect, comma separated, or * (pages of the same host and port)
  TRUST_PROXY   1: clients' addresses are the last ones of X-Forwarded-For
  LOG           1: print who comes, goes and is turned away, one line of JSON each
  REDIS_URL     Redis over which all servers with the same one share their rooms (none: not shared)
  METRICS_HOST  address to serve /metrics on (127.0.0.1)
  METRICS_PORT  port to serve /metrics on, 0 for any free one (none: it is not served)`;

// Lets members finish connecting to each other, well within Docker's 10 s stop timeout.
const WAIT_MS = 2_000;

interface Place {
  readonly port: number;
  readonly host: string;
}

/** Whether help is asked for. @throws TypeError for any other argument. */
function wantsHelp(): boolean {
  const options = { help: { type: 'boolean', short: 'h' } } as const;
  return parseArgs({ options }).values.help === true;
}

function originsFrom(text: string | undefined): { origins?: Origins } {
  if (text === undefined || text === '') return {};
  return { origins: text === '*' ? '*' : text.split(',').map((origin) => origin.trim()) };
}

function portFrom(name: string, text: string): number {
  const port = Number(text);
  if (Number.isInteger(port) && port >= 0 && port <= 65_535 && text.trim() !== '') return port;
  throw new RangeError(`${name} must be 0 to 65535, got ${formatValue(text)}`);
}

/** The nearest proxy wrote the last entry. The client may have forged all entries before it. */
function forwardedAddress(request: IncomingMessage): string {
  const header = request.headers['x-forwarded-for'];
  const last = [header].flat().join(',').split(',').at(-1)?.trim();
  return last || (request.socket.remoteAddress ?? '');
}

/**
 * Reads the settings. Flags take precedence over environment variables.
 *
 * @throws TypeError or RangeError for the first invalid setting.
 */
function readSettings() {
  const { HOST, PORT, ORIGINS, TRUST_PROXY, LOG, METRICS_HOST, METRICS_PORT } = process.env;
  const options: SignalingServerOptions = {
    ...originsFrom(ORIGINS),
    ...(TRUST_PROXY === '1' ? { address: forwardedAddress } : {}),
    ...(LOG === '1' ? { log } : {}),
  };
  checkServerOptions(options);
  const place = { port: portFrom('PORT', PORT ?? '8787'), host: HOST || '127.0.0.1' };
  const metrics = METRICS_PORT
    ? { port: portFrom('METRICS_PORT', METRICS_PORT), host: METRICS_HOST || '127.0.0.1' }
    : undefined;
  return { options, place, metrics };
}

const log = (event: LogEvent): void =>
  console.log(JSON.stringify({ time: new Date().toISOString(), ...event }));

/** Serves metrics on a separate port, so that a proxy cannot expose them by accident. */
async function serveMetrics(server: SignalingServer, place: Place): Promise<void> {
  const metrics = boundedServer(DEFAULT_LIMITS, (request, response) => {
    if (pathOf(request) !== '/metrics') return response.writeHead(404).end();
    response.setHeader('content-type', 'text/plain; version=0.0.4');
    return response.end(server.metricsText());
  });
  const port = await startListening(metrics, place, (error) => report({}, error, 'server'));
  console.log(`doyen-signaling: /metrics on port ${port} of ${place.host}`);
}

async function serve(): Promise<void> {
  const { options, place, metrics } = readSettings();
  const { ORIGINS, REDIS_URL } = process.env;
  let server: SignalingServer | undefined;
  const stop = async (): Promise<void> => {
    process.off('SIGINT', stop).off('SIGTERM', stop);
    await server?.close({ waitMs: WAIT_MS });
    // Open Redis and metrics connections would keep the process alive.
    process.exit();
  };
  // Register before waiting for Redis: PID 1 in a container ignores signals that have no handler.
  process.on('SIGINT', stop).on('SIGTERM', stop);
  const backplane = REDIS_URL === undefined ? {} : { backplane: await connectRedis(REDIS_URL) };
  server = createSignalingServer({ ...options, ...backplane });
  if (metrics !== undefined) await serveMetrics(server, metrics);
  const { url } = await server.listen(place);
  console.log(`doyen-signaling: ${url}`);
  console.log(`doyen-signaling: pages of ${ORIGINS || 'the same host and port'}, no authorization`);
}

function main(): void {
  try {
    if (wantsHelp()) return console.log(USAGE);
  } catch (error) {
    fail(error, 2);
    return console.error(USAGE);
  }
  serve().catch((error: unknown) => {
    fail(error, 1);
    // An open listener or Redis connection would keep the process alive.
    process.exit();
  });
}

function fail(error: unknown, exitCode: number): void {
  console.error(`doyen-signaling: ${error instanceof Error ? error.message : String(error)}`);
  process.exitCode = exitCode;
}

main();
