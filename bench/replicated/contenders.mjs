// Three ways to share a table of rows, and to change one number in it from any member.

import { service } from '@doyen/core/service';
import { replicated } from '@doyen/room/replicated';
import * as Y from 'yjs';
import { state } from '../../packages/core/dist/features/service/state.js';

/** Each row is about 100 bytes of JSON. */
const createList = (length, textLength = 78) =>
  Array.from({ length }, () => ({ votes: 0, text: 'x'.repeat(textLength) }));

export const SHAPES = {
  '1 kB': () => createList(10),
  '200 kB list': () => createList(2000),
  '200 kB record': () =>
    Object.fromEntries(createList(2000, 68).map((row, at) => [`row-${at}`, row])),
};

/** `write()` resolves when the leader has acknowledged the change. `read()` is local. */
export const CONTENDERS = {
  '`replicated()`'(node, initial) {
    const rows = replicated(node, 'rows', initial, {
      actions: {
        write(draft, { key, votes }) {
          draft[key].votes = votes;
        },
      },
    });
    return { write: rows.actions.write, read: (key) => rows.value[key].votes };
  },

  '`state()`'(node, initial) {
    const rows = state(node, 'rows', initial);
    const leader = service(node, 'rows', (term) => {
      const value = structuredClone(rows.value);
      return {
        write({ key, votes }) {
          value[key].votes = votes;
          rows.set(term, value);
        },
      };
    });
    return { write: (change) => leader.write(change), read: (key) => rows.value[key].votes };
  },

  'Y.Map'(node, initial, { isAcknowledged = true } = {}) {
    const doc = createDocument(initial);
    const channel = node.channel('rows');
    channel.addEventListener('message', ({ data }) => Y.applyUpdate(doc, data, channel));
    doc.on('update', (update, origin) => origin === channel || channel.broadcast(update));
    // Yjs has no acknowledgments, so an empty call limits the number of changes in flight.
    const leader = isAcknowledged ? service(node, 'pace', () => ({ ping: () => undefined })) : null;
    return {
      async write({ key, votes }) {
        doc.getMap().get(key).set('votes', votes);
        await leader?.ping();
      },
      read: (key) => doc.getMap().get(key).get('votes'),
    };
  },
};

/** Every member creates the rows under the same client id, which saves the initial sync. */
function createDocument(rows) {
  const doc = new Y.Doc();
  const { clientID } = doc;
  doc.clientID = 0;
  doc.transact(() => {
    for (const [key, row] of Object.entries(rows))
      doc.getMap().set(key, new Y.Map(Object.entries(row)));
  });
  doc.clientID = clientID;
  return doc;
}
