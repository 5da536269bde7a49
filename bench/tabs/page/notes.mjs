/** As in documents/server.mjs. */
const NOTE_LENGTH = 2000;
/** Lets a note be stored or closed before the next one is timed. */
const PAUSE_MS = 50;

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * Returns what the two notes apps have in common. `openNote` returns `doc`, `whenLoaded`, and
 * `whenSynced()`, and `doc.destroy()` closes the note. `readNote` resolves to a stored `Y.Doc`.
 */
export function notesPage(openNote, readNote) {
  const opened = new Map();
  const textOf = ({ doc }) => doc.getText('text');

  return {
    async open(names) {
      for (const name of names) opened.set(name, openNote(name));
      for (const name of names) await opened.get(name).whenSynced();
    },

    addedTo: (name) => textOf(opened.get(name)).length - NOTE_LENGTH,

    async type(name, count, everyMs) {
      const text = textOf(opened.get(name));
      for (let typed = 0; typed < count; typed += 1) {
        text.insert(text.length, 'x');
        await sleep(everyMs);
      }
    },

    async editAndClose(names) {
      for (const name of names) {
        const note = opened.get(name) ?? openNote(name);
        await note.whenLoaded;
        textOf(note).insert(0, 'x');
        note.doc.destroy();
        opened.delete(name);
      }
    },

    async read(names) {
      for (const name of names) {
        const doc = await readNote(name);
        if (textOf({ doc }).length < NOTE_LENGTH) throw new Error(`The disk lacks ${name}.`);
        doc.destroy();
      }
    },

    /** Returns the milliseconds until the note has its text from the `disk` or the `server`. */
    async timeOpening(name, source) {
      const startedAt = performance.now();
      const note = openNote(name);
      if (source === 'disk') await note.whenLoaded;
      else await new Promise((resolve) => note.doc.once('update', resolve));
      const elapsedMs = performance.now() - startedAt;
      if (textOf(note).length !== NOTE_LENGTH) throw new Error(`The ${source} lacks ${name}.`);

      await note.whenSynced();
      await sleep(PAUSE_MS);
      note.doc.destroy();
      await sleep(PAUSE_MS);
      return elapsedMs;
    },
  };
}
