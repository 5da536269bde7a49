// The three pages of one room, which run the code in `CHECKOUT`, as do the servers that this
// process starts. It answers each message with a measurement.
import { randomBytes, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { visitRoom } from '../node-room/clients.mjs';
import { startServer } from '../node-room/process.mjs';
import { FAULTS, measurePause } from '../node-room.mjs';
import { until } from '../until.mjs';

const { CHECKOUT, DATABASE_URL, OUTAGE_MS } = process.env;
const env = { CHECKOUT, DATABASE_URL };
/** A page may say `connected` before it has downloaded everything. */
const TRAILING_MS = Math.min(Number(OUTAGE_MS), 3000);

/** Returns the bytes that three idle pages receive after an outage, including HTTP headers. */
async function measureDownload() {
  const connections = [];
  class Socket extends WebSocket {
    constructor(...args) {
      super(...args);
      this.on('upgrade', (response) => connections.push(response.socket));
    }
  }

  let server = await startServer(env);
  const name = randomUUID();
  const visit = (user) => visitRoom(server.port, name, user, Socket);
  const pages = await Promise.all(['first', 'second', 'third'].map(visit));
  try {
    const notes = Array.from({ length: 2700 }, () => randomBytes(75).toString('base64'));
    await pages[0].room.actions.setNotes(notes, { final: true });
    await until(() => pages.every(({ room }) => room.value.notes), 'the notes to arrive');

    await server.end('SIGTERM');
    await sleep(Number(OUTAGE_MS));
    connections.length = 0;
    server = await startServer({ ...env, PORT: server.port });

    const isBack = ({ room }) => room.status === 'connected';
    await until(() => connections.length >= pages.length && pages.every(isBack), 'the pages');
    await sleep(TRAILING_MS);
    return connections.reduce((sum, { bytesRead }) => sum + bytesRead, 0);
  } finally {
    await Promise.all(pages.map((page) => page.leave()));
    await server.end();
  }
}

const MEASUREMENTS = {
  wait: () => measurePause(FAULTS['the owner is replaced in a deploy'], undefined, env),
  download: measureDownload,
};

process.on('disconnect', () => process.exit());
process.on('message', async (type) => process.send(await MEASUREMENTS[type]()));
process.send({});
