import type { Member } from '@doyen/core';
import { ServerMonitor } from '../server-monitor.ts';
import type { Editor } from './frame.ts';
import { Pane } from './pane.ts';

/** The page's two editors and their server, with the faults that the buttons inject. */
export class Pair {
  readonly panes: readonly Pane[];
  readonly server: ServerMonitor<{ sockets: number; characters: number }>;
  /** The latest fault. */
  incident: { type: 'restart' } | { type: 'failover'; from: Member } | null = null;
  /** Includes closed editors, which stay in the roster until their exit is noticed. */
  readonly #ownIds = new Set<string>();
  #lastLeader: Member | undefined;
  #overlapSince: number | null = null;

  constructor(room: string, draw: () => void) {
    const onChange = () => {
      this.#noteIncident();
      this.#noteOverlap();
      draw();
    };

    const path = `/sync/${room}`;
    this.server = new ServerMonitor({ status: path, restart: path }, onChange);

    this.panes = [0, 1].map((side) => {
      const onOpen = ({ node, onAskedToClose }: Editor) => {
        this.#ownIds.add(node.id);
        onAskedToClose(() => {
          // Let the node finish handling this message before its frame unloads.
          setTimeout(() => this.#close(node.id));
        });
        onChange();
      };
      return new Pane(room, side, { onOpen, onChange });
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

  get leader(): Member | undefined {
    const node = this.#joined?.node;
    return node?.members.find(({ id }) => id === node.leadership.current?.id);
  }

  /** The editors in other tabs and browsers. */
  get others(): Member[] {
    return this.#joined?.node.members.filter(({ id }) => !this.#ownIds.has(id)) ?? [];
  }

  get isConnected(): boolean {
    return this.server.status === 'running' && this.editors.some(({ provider }) => provider.synced);
  }

  /** How long the server has had more than one socket. */
  get overlapMs(): number {
    return this.#overlapSince === null ? 0 : performance.now() - this.#overlapSince;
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
    else this.#joined?.askToClose(leader.id);
  }

  restartServer(): void {
    if (this.canRestart) void this.server.restart();
  }

  /** Skips an editor that has just opened, and does not know the cluster yet. */
  get #joined(): Editor | undefined {
    return this.editors.find(({ node }) => node.state === 'joined');
  }

  #close(id: string): void {
    const pane = this.panes.find(({ editor }) => editor?.node.id === id);
    if (!pane) return;

    // Another tab must not close the only editor that the person here can type in.
    if (this.editors.length < this.panes.length) return;

    const hadFocus = pane.element.contains(document.activeElement);
    pane.close();
    if (hadFocus) this.editors[0]?.view.focus();
  }

  #noteOverlap(): void {
    if ((this.server.report?.sockets ?? 0) > 1) this.#overlapSince ??= performance.now();
    else this.#overlapSince = null;
  }

  /** Watches for the effects of faults, so that it also notices those that another tab caused. */
  #noteIncident(): void {
    if (this.server.status === 'restarting') this.incident = { type: 'restart' };

    const { leader } = this;
    const previous = this.#lastLeader;
    if (!leader) return;
    this.#lastLeader = leader;

    if (previous && previous.id !== leader.id) this.incident = { type: 'failover', from: previous };
  }
}
