import type { DocumentsSnapshot } from '@doyen/yjs';
import { ServerMonitor } from '../server-monitor.ts';
import type { Editor } from './editor.ts';
import { OfflineSwitch } from './offline-switch.ts';
import { Pane } from './pane.ts';
import { type Presence, presenceOf } from './seat.ts';

/** An editor in any of this browser's tabs. */
export type Peer = Presence & { readonly id: string };

type Incident =
  | { readonly type: 'restart' }
  | { readonly type: 'failover'; readonly from: Peer }
  | { readonly type: 'upload'; readonly by: Peer; readonly notes: readonly string[] };

interface ServerReport {
  readonly sockets: number;
  readonly characters: Readonly<Record<string, number>>;
  readonly version: string;
}

/** The page's two editors and their server, with the faults that the buttons inject. */
export class Pair {
  readonly panes: readonly Pane[];
  readonly network: OfflineSwitch;
  readonly server: ServerMonitor<ServerReport>;
  /** The latest fault, or upload of closed notes. */
  incident: Incident | null = null;
  /** Includes closed editors, which stay in the roster until their exit is noticed. */
  readonly #ownIds = new Set<string>();
  #lastLeader: Peer | undefined;
  /** The notes that were closed during an outage, and have stayed closed and not uploaded. */
  #waiting: readonly string[] = [];

  constructor(user: string, draw: () => void) {
    const onChange = () => {
      this.#noteFault();
      this.#noteUpload();
      draw();
    };

    this.network = new OfflineSwitch(user, () => {
      this.incident = null;
      onChange();
    });

    const path = `/sync/${user}`;
    this.server = new ServerMonitor({ status: path, restart: path }, () => {
      this.#keepOffline();
      onChange();
    });

    this.panes = [0, 1].map((side) => {
      const onOpen = (editor: Editor) => {
        const { node } = editor;
        this.#ownIds.add(node.id);
        editor.onAskedToClose(() => {
          // Let the node finish handling this message before its frame unloads.
          setTimeout(() => this.#close(node.id));
        });
        this.#keepOffline();
        onChange();
      };
      return new Pane(user, side, { onOpen, onChange });
    });
  }

  /** Opens the left editor first, so that it leads on a first visit. */
  async open(): Promise<void> {
    for (const pane of this.panes) await pane.open();
  }

  /** The editors that are open. */
  get editors(): Editor[] {
    return this.panes.flatMap(({ editor }) => editor ?? []);
  }

  /** The editor that runs the providers. There is none while no note needs one. */
  get leader(): Peer | undefined {
    return this.#peers.find(({ isLeader }) => isLeader);
  }

  /** The editors in other tabs. */
  get others(): Peer[] {
    const members = this.editors[0]?.node.members ?? [];
    return members.flatMap((member) => {
      const presence = presenceOf(member);
      return presence && !this.#ownIds.has(member.id) ? { ...presence, id: member.id } : [];
    });
  }

  /** The notes' status, unless every editor is still starting. */
  get snapshot(): DocumentsSnapshot | undefined {
    return this.editors.map(({ snapshot }) => snapshot).find(({ status }) => status === 'ready');
  }

  get hasOpenNote(): boolean {
    return this.#peers.some(({ note }) => note !== null);
  }

  isOpen(name: string): boolean {
    return this.#peers.some(({ note }) => note === name);
  }

  /** Requires both editors, or a double click would leave nothing to type in. */
  get canCloseLeader(): boolean {
    return this.leader !== undefined && this.panes.every(({ editor }) => editor);
  }

  get canRestart(): boolean {
    return this.server.status === 'running';
  }

  closeLeader(): void {
    const { leader } = this;
    if (!leader || !this.canCloseLeader) return;

    if (this.#ownIds.has(leader.id)) this.#close(leader.id);
    else this.editors[0]?.askToClose(leader.id);
  }

  restartServer(): void {
    if (this.canRestart) void this.server.restart();
  }

  get #isServerReachable(): boolean {
    return this.server.status === 'running' && !this.network.isOffline;
  }

  get #peers(): Peer[] {
    const own = this.editors.map(({ node, presence }) => ({ ...presence, id: node.id }));
    return [...own, ...this.others];
  }

  #close(id: string): void {
    const pane = this.panes.find(({ editor }) => editor?.node.id === id);
    if (!pane) return;

    // Another tab must not close the only editor that the person here can type in.
    if (this.editors.length < this.panes.length) return;

    const hadFocus = pane.element.contains(document.activeElement);
    const { note, cursor } = pane.editor?.draft ?? {};
    pane.close();

    // Someone who is typing goes on in the other editor, at the same place in the same note.
    if (hadFocus && note) void this.panes.find(({ editor }) => editor)?.focusNote(note, cursor);
  }

  /** The page can poll the server during an outage, but an app would learn no versions then. */
  #keepOffline(): void {
    const { report } = this.server;
    if (report && this.#isServerReachable) this.editors[0]?.keepOffline(report.version);
  }

  /** Watches for the effects of faults, so that it also notices those that another tab caused. */
  #noteFault(): void {
    if (this.server.status === 'restarting') this.incident = { type: 'restart' };

    const { leader } = this;
    const previous = this.#lastLeader;
    if (!leader) return;
    this.#lastLeader = leader;

    if (previous && previous.id !== leader.id) this.incident = { type: 'failover', from: previous };
  }

  #noteUpload(): void {
    const { snapshot, incident } = this;
    if (!snapshot) return;

    const closed = (notes: readonly string[]) => notes.filter((note) => !this.isOpen(note));
    const uploaded = closed(this.#waiting).filter((note) => !snapshot.notUploaded.includes(note));
    // A note that is closed while online may have sent its edits when it was still open.
    this.#waiting = closed(snapshot.notUploaded).filter(
      (note) => !this.#isServerReachable || this.#waiting.includes(note),
    );
    if (uploaded.length === 0 || !this.#lastLeader) return;

    const earlier = incident?.type === 'upload' ? incident.notes : [];
    const notes = [...new Set([...earlier, ...uploaded])];
    this.incident = { type: 'upload', by: this.#lastLeader, notes };
  }
}
