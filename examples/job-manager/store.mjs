// The checkpoint store: an HTTP server that guards one file with a fence. The first argument is its
// directory. With `--unfenced` it accepts every write, to show what the fence prevents.
import { createServer } from 'node:http';
import path from 'node:path';
import { nodeGuard, storeFence } from '@doyen/core/fence';
import { fileStore } from '@doyen/core/store';
import { CLUSTER } from './job.mjs';

const [folder, option] = process.argv.slice(2);
const { STORE_TOKEN } = process.env;
if (!STORE_TOKEN) throw new Error('Set STORE_TOKEN to the random string that the workers have.');

const fence =
  option === '--unfenced'
    ? {
        open: async () => undefined,
        admit: async (_token, effect) => effect(),
        highestEpoch: async () => 0,
      }
    : storeFence({ store: fileStore(path.join(folder, 'mark')), cluster: CLUSTER });

/** A crash-safe file that is replaced atomically. */
const file = fileStore(path.join(folder, 'checkpoint'));
const KEY = 'checkpoint';

/** Anyone can make up a higher fencing token, so only the workers may send one. */
const authorize = ({ headers }) =>
  !headers['doyen-fence'] || headers.authorization === `Bearer ${STORE_TOKEN}`;

// The guard serializes writes. It checks each token and persists the high-water mark first.
const guarded = nodeGuard({ fence, authorize, maxBodyBytes: 16 * 1024 }, handle);

/**
 * @param {import('node:http').IncomingMessage} request
 * @param {import('node:http').ServerResponse} response
 * @param {{ body: Uint8Array } | null} write
 */
async function handle(request, response, write) {
  const stored = await file.read(KEY);
  if (request.method === 'GET') return response.end(stored ?? 'null');
  if (request.method !== 'PUT' || !write) return response.writeHead(405).end();
  const checkpoint = parsed(write.body);
  if (!checkpoint) return response.writeHead(400).end();
  await file.write(KEY, write.body, stored);
  emit({ type: 'stored', ...checkpoint });
  response.writeHead(204).end();
}

function parsed(body) {
  try {
    return JSON.parse(new TextDecoder().decode(body));
  } catch {
    // The caller rejects the request as invalid.
    return undefined;
  }
}

// A connection with a delayed write looks idle, so use a long keep-alive timeout.
const server = createServer({ keepAliveTimeout: 60_000 }, async (request, response) => {
  try {
    await guarded(request, response);
  } catch (error) {
    console.error('store:', error);
  }
  const { statusCode: status } = response;
  if (status === 412)
    emit({ type: 'denied', status, highestEpoch: Number(response.getHeader('doyen-fence-high')) });
});

function emit(report) {
  process.send?.(report);
}

server.listen(0, '127.0.0.1', () => {
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  emit({ type: 'listening', port });
});
process.once('disconnect', () => process.exit());
