import { HocuspocusProvider } from '@hocuspocus/provider';
import type { Awareness } from 'y-protocols/awareness';
import { WebsocketProvider } from 'y-websocket';
import * as Y from 'yjs';
import type { SyncServer } from '../../socket/servers.ts';
import { append, wordsOf } from './words.ts';

/** Somebody else, who has a document open with a plain provider. */
export class Colleague {
  readonly #doc = new Y.Doc();
  readonly #provider: { readonly awareness: Awareness | null; destroy(): void };

  constructor({ kind, url }: SyncServer, name: string) {
    const token = 'outsider';
    this.#provider =
      kind === 'y-websocket'
        ? new WebsocketProvider(url, name, this.#doc, { params: { token }, disableBc: true })
        : new HocuspocusProvider({
            url: `${url}/${token}`,
            name,
            document: this.#doc,
            token,
          });
    this.setCursor('colleague');
  }

  type(word: string): void {
    append(this.#doc, word);
  }

  setCursor(cursor: string): void {
    this.#provider.awareness?.setLocalStateField('name', cursor);
  }

  leave(): void {
    if (this.#doc.isDestroyed) return;
    this.#provider.destroy();
    this.#doc.destroy();
  }

  words(): string[] {
    return wordsOf(this.#doc);
  }

  cursors(): string[] {
    const states = [...(this.#provider.awareness?.getStates().values() ?? [])];
    return states.map((state) => String(state['name'])).sort();
  }
}
