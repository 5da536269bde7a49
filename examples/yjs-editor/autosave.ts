import type { DoyenNode } from '@doyen/core';
import * as Y from 'yjs';
import { sync } from './sync.ts';

/** Loads the document, keeps it saved, and reports whether the server has all of it. */
export function autosave(
  doc: Y.Doc,
  node: DoyenNode,
  url: string,
  show: (isSaved: boolean) => void,
) {
  // The page that saves broadcasts its receipt, and every page compares that with its document.
  const receipts = node.channel('receipts');
  let stored: Y.Snapshot | undefined;
  const isSaved = () => stored !== undefined && Y.equalSnapshots(stored, Y.snapshot(doc));

  function accept(receipt: Uint8Array) {
    stored = Y.decodeSnapshot(receipt);
    show(isSaved());
  }
  receipts.addEventListener('message', ({ data }) => accept(data));
  doc.on('update', () => show(isSaved()));

  async function save({ keepalive = false } = {}) {
    const receipt = await sync(doc, url, stored, keepalive);
    accept(receipt);
    receipts.broadcast(receipt);
  }

  // A slow upload is waited for, because starting it again would only make it slower.
  let pending: Promise<void> | undefined;
  function saveUnlessPending() {
    pending ??= save().finally(() => {
      pending = undefined;
    });
    return pending;
  }
  saveUnlessPending().catch(console.warn); // loads the text without waiting for an election

  // The coordinator saves for everyone. If this keeps throwing, another member takes over.
  node.leadership
    .lead(async ({ sleep }) => {
      for (let round = 0; ; round++) {
        await sleep(1000);
        if (isSaved() && round % 10 !== 0) continue; // every tenth fetches what others have saved

        const deadline = sleep(5000).then(() => Promise.reject(new Error('Saving is slow')));
        await Promise.race([saveUnlessPending(), deadline]);
      }
    })
    .catch(console.error);

  // A page that is closing saves by itself, and warns if nobody else is there to finish the job.
  document.addEventListener('visibilitychange', () => {
    if (document.hidden && !isSaved()) save({ keepalive: true }).catch(console.warn);
  });
  addEventListener('beforeunload', (event) => {
    const isAlone = node.members.every(({ id, status }) => id === node.id || status !== 'alive');
    if (isAlone && !isSaved()) event.preventDefault();
  });
}
