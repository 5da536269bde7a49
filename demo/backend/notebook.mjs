import { SAMPLES } from './samples.mjs';
import { SharedDocument } from './shared-document.mjs';

/** One user's notes, in memory. */
export class Notebook {
  /**
   * A real server would count each note's edits. This changes only when the server has lost the
   * notes, which makes the editors sync the closed ones too, and so restore them.
   */
  version = crypto.randomUUID();
  notes = new Map(Object.entries(SAMPLES).map(([name, text]) => [name, new SharedDocument(text)]));

  /** The number of open or closing sockets. */
  get sockets() {
    return [...this.notes.values()].reduce((sum, { sockets }) => sum + sockets, 0);
  }

  /** The length of each note, by name. */
  get characters() {
    return Object.fromEntries([...this.notes].map(([name, note]) => [name, note.characters]));
  }

  /** Drops every connection and discards the notes. */
  close() {
    for (const note of this.notes.values()) note.close();
  }
}
