// Makes the recipe available to the test as `notesApp`.
import { joinRoom } from '@doyen/room';
import { forgetAllWithNotes, forgetNotes, openNotes } from '../notes.ts';

export type Key = Parameters<typeof forgetNotes>[0];

async function open(key: Key, signaling: string) {
  const room = await joinRoom({ ...key, signaling, initial: {}, actions: {} });
  const { doc } = openNotes(room.node, key);
  return { room, doc, text: doc.getText('body') };
}

const page = {
  forgetNotes,
  forgetAllWithNotes,
  notes: undefined as Awaited<ReturnType<typeof open>> | undefined,
  async open(key: Key, signaling: string) {
    page.notes = await open(key, signaling);
  },
};

declare global {
  var notesApp: typeof page;
}
globalThis.notesApp = page;
