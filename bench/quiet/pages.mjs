// All the pages of one server, in rooms of three. It reports once they are open, and answers each
// message with a measurement. With CARDS, each room is a board that has had EDITS edits.
import { randomUUID } from 'node:crypto';
import { WebSocket } from 'ws';
import { fillBoard } from '../boards/cards.mjs';
import { visitDocument, visitRoom } from '../node-room/clients.mjs';
import { Activity } from './activity.mjs';

const { CONTENDER, PORT, PAGES, CARDS, EDITS } = process.env;
const visit = CONTENDER === 'doyen' ? visitRoom : visitDocument;
const activity = new Activity();
const pages = [];

/** Each page has its own user and address, because the server rate-limits each of those. */
async function openPage(room, index) {
  const headers = { 'x-real-ip': `10.0.${Math.floor(index / 256)}.${index % 256}` };
  class Socket extends activity.watchSockets(WebSocket) {
    constructor(url, protocols) {
      super(url, protocols, { headers });
    }
  }
  const client = await visit(PORT, room, `user${index}`, Socket);
  const page = { connectedAt: 0, provisionalAt: 0 };
  client.onStatus((status) => {
    page.connectedAt = status === 'connected' ? (page.connectedAt ?? Date.now()) : null;
    if (status === 'provisional') page.provisionalAt = Date.now();
  });
  pages.push(page);
  return client;
}

const MEASUREMENTS = {
  activity: () => activity.take(),
  pages: () => pages,
  cpu() {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  },
};

process.on('disconnect', () => process.exit());
process.on('message', (type) => process.send(MEASUREMENTS[type]()));
for (let first = 0; first < Number(PAGES); first += 3) {
  const room = randomUUID();
  const [client] = await Promise.all([0, 1, 2].map((offset) => openPage(room, first + offset)));
  await client.act();
  if (CARDS) await fillBoard(client, { cards: Number(CARDS), edits: Number(EDITS) });
}
process.send({});
