import type { EditorView } from '@codemirror/view';
import type { DoyenNode } from '@doyen/core';
import type { DocumentsSnapshot } from '@doyen/yjs';
import { connect } from './connect.ts';
import { crown } from './crown.ts';
import type { Draft } from './draft.ts';
import { Network } from './network.ts';
import { FIRST_NOTE, NOTES } from './notes.ts';
import { OpenNote } from './open-note.ts';
import { freeSeat, type Presence } from './seat.ts';

/** Older nodes have left the roster, however quickly the editor closes and reopens. */
const MAX_FORMER_IDS = 16;

/** What one frame runs. */
export class Editor {
  /** Only lets the page list the editors. The notes need no node, and ignore this one's leader. */
  readonly node: DoyenNode;
  note: OpenNote | null = null;
  #seat: number;
  #version: string | undefined;
  #announced = '';
  readonly #network: Network;
  readonly #notes: ReturnType<typeof connect>;
  readonly #formerIds: readonly string[];
  readonly #onChange: () => void;

  constructor(node: DoyenNode, user: string, draft: Draft, onChange: () => void) {
    const { seat, note = FIRST_NOTE, cursor, formerIds = [] } = draft;
    this.node = node;
    this.#seat = seat;
    this.#formerIds = formerIds;
    this.#onChange = onChange;

    const announce = () => this.#announce();
    this.#network = new Network(user, announce);
    this.#notes = connect(user, onChange);
    crown.addEventListener('change', announce);
    for (const type of ['memberjoin', 'memberupdate', 'memberleave'] as const) {
      node.addEventListener(type, announce);
    }

    if (note !== null) this.openNote(note, cursor);
    announce();
  }

  get view(): EditorView | undefined {
    return this.note?.view;
  }

  get snapshot(): DocumentsSnapshot {
    return this.#notes.getSnapshot();
  }

  get presence(): Presence {
    return {
      seat: this.#seat,
      note: this.note?.name ?? null,
      isLeader: crown.isWorn,
      sockets: this.#network.openSockets,
    };
  }

  get draft(): Draft {
    return {
      seat: this.#seat,
      note: this.note?.name ?? null,
      cursor: this.view?.state.selection.main.head,
      formerIds: [...this.#formerIds, this.node.id].slice(-MAX_FORMER_IDS),
    };
  }

  openNote(name: string, cursor?: number): OpenNote {
    const cursorIn = (text: string) => {
      // New editors start on different lines, so that each shows the other's cursor.
      const lastBreak = this.#seat % 2 === 0 ? text.search(/\r?\n.*$/) : -1;
      return Math.min(cursor ?? (lastBreak < 0 ? text.length : lastBreak), text.length);
    };

    this.note?.close();
    this.note = new OpenNote(name, this.#notes.open(name), { cursorIn, onChange: this.#onChange });
    this.note.labelCursor(this.#seat);
    this.#announce();
    return this.note;
  }

  closeNote(): void {
    this.note?.close();
    this.note = null;
    this.#announce();
  }

  /** Keeps every note on this device, in the version that the server has reported. */
  keepOffline(version: string): void {
    if (version === this.#version) return;
    this.#version = version;

    const versions = Object.fromEntries(NOTES.map((name) => [name, version]));
    this.#notes.keepOffline(versions).catch((error) => {
      console.warn('The notes could not be kept offline.', error);
    });
  }

  /** Asks an editor in another tab to close. */
  askToClose(id: string): void {
    this.node.channel('close').send(id, new Uint8Array());
  }

  onAskedToClose(listener: () => void): void {
    this.node.channel('close').addEventListener('message', listener);
  }

  #announce(): void {
    const seat = freeSeat(this.node, this.#seat, this.#formerIds);
    if (seat !== this.#seat) this.note?.labelCursor(seat);
    this.#seat = seat;

    // Setting the metadata causes a `memberupdate`, which leads back here.
    const text = JSON.stringify(this.presence);
    if (text !== this.#announced) {
      this.#announced = text;
      this.node.setMeta({ ...this.presence });
    }
    this.#onChange();
  }
}
