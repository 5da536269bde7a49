// One member in its own process. cluster.mjs calls the commands below.
import { once } from 'node:events';
import { join } from '@doyen/core';
import { websocket } from '@doyen/core/websocket';
import { WebSocket, WebSocketServer } from 'ws';
import { until } from '../until.mjs';
import { CONTENDERS, SHAPES } from './contenders.mjs';

/** A prime, so that successive writes land all over the table. */
const STRIDE = 769;
let listener;
let node;
let rows;
let keys;
let votes = 0;

const commands = {
  async listen() {
    listener = websocket({ secret: 'none' });
    const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
    server.on('connection', (socket) => listener.accept(socket));
    await once(server, 'listening');
    return `ws://127.0.0.1:${server.address().port}`;
  },

  /** Only the listener can lead, so every follower has a direct link to the leader. */
  async join({ id, ids, url }) {
    node = await join({
      cluster: 'bench',
      id,
      transport: listener ?? websocket({ url, secret: 'none', WebSocket }),
      candidate: listener !== undefined,
    });
    await until(() => node.members.length === ids.length && node.leadership.current);
  },

  open({ contender, shape }) {
    const initial = SHAPES[shape]();
    keys = Object.keys(initial);
    rows = CONTENDERS[contender](node, initial);
  },

  /** Returns the latency of each write. */
  async write({ parallel, durationMs }) {
    const times = [];
    const deadline = performance.now() + durationMs;
    const work = async () => {
      while (performance.now() < deadline) {
        const startedAt = performance.now();
        votes += 1;
        await rows.write({ key: keys[(votes * STRIDE + process.pid * 101) % keys.length], votes });
        times.push(performance.now() - startedAt);
      }
    };
    await Promise.all(Array.from({ length: parallel }, work));
    return times;
  },

  votes: () => keys.map(rows.read).join(),

  cpuMicroseconds() {
    const { user, system } = process.cpuUsage();
    return user + system;
  },
};

process.on('message', async ([name, input]) => process.send([await commands[name](input)]));
process.on('disconnect', () => process.exit());
