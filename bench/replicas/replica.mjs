// One replica, as in docs/guide/edge-workers.md. With VOTERS, it elects by majority.
import { once } from 'node:events';
import { join, quorum } from '@doyen/core';
import { fileStore } from '@doyen/core/store';
import { websocket } from '@doyen/core/websocket';
import { WebSocket, WebSocketServer } from 'ws';
import { until } from '../until.mjs';

const { PORT, PEERS, SECRET, VOTERS, ID, STORE } = process.env;
const url = PEERS.split(',');
const transport = websocket({ url, secret: SECRET, WebSocket });
const server = new WebSocketServer({ host: '127.0.0.1', port: Number(PORT), maxPayload: 65_536 });
server.on('connection', (socket) => transport.accept(socket));

const voter = VOTERS && {
  id: ID,
  election: quorum({ voters: VOTERS.split(',') }),
  store: fileStore(STORE),
};
const node = await join({ cluster: 'bench', transport, ...voter });
await until(() => node.members.length === url.length, 'the other replicas');
console.log('ready');
await node.leadership.lead(async ({ signal }) => {
  console.log('job started');
  await once(signal, 'abort');
  console.log('job stopped');
});
