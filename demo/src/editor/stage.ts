import type { DocumentStatus } from '@doyen/yjs';
import { byId, keyed, setAttributes, setText, svg } from '../view/element.ts';
import { drawServer, lineTo } from '../view/server-box.ts';
import { newsOf } from './news.ts';
import { NOTES } from './notes.ts';
import type { Pair } from './pair.ts';
import type { Pane } from './pane.ts';
import { holdingOf, nameOf, userAt } from './seat.ts';

const LABELS: Readonly<Record<DocumentStatus, string>> = {
  refused: 'refused',
  'not-uploaded': 'not uploaded',
  'not-downloaded': 'not synced',
  connecting: 'not connected',
  synced: 'uploaded',
};

/** Draws everything around the editors' frames. */
export function drawStage(pair: Pair): void {
  const [headline, detail] = newsOf(pair);
  setText(byId('headline'), headline);
  setText(byId('detail'), detail);

  setText(byId('problem'), pair.snapshot?.storageError ?? '');

  const { report } = pair.server;
  drawServer(pair.server, report?.sockets);
  const counts = NOTES.map((note) => `${note}\u00a0${report?.characters[note] ?? '?'}`);
  setText(byId('stored'), counts.join(' · '));

  drawLine(pair);
  for (const pane of pair.panes) drawPane(pane, pair);
  drawOthers(pair);

  setText(byId('offline'), pair.network.isOffline ? 'Go online' : 'Go offline');
  // Unlike `disabled`, this keeps the keyboard focus during a failover.
  setAttributes(byId('offline'), { 'aria-disabled': 'false' });
  setAttributes(byId('close'), { 'aria-disabled': String(!pair.canCloseLeader) });
  setAttributes(byId('restart'), { 'aria-disabled': String(!pair.canRestart) });
}

function drawLine({ panes, leader }: Pair): void {
  const paths: string[] = [];
  if (leader && leader.sockets > 0) {
    const side = panes.findIndex(({ editor }) => editor?.node.id === leader.id);
    // The line to another tab passes between the two editors.
    paths.push(side >= 0 ? lineTo(side, panes.length) : lineTo(0, 1));
  }

  keyed(byId('lines'), paths, (d) => svg('path', { d }));
}

function drawPane(pane: Pane, pair: Pair): void {
  const { element, editor } = pane;
  const { name, color } = userAt(pane.seat);
  const role = roleOf(pane, pair);

  setAttributes(element, { 'data-role': role, 'aria-label': name, style: `--color: ${color}` });
  element.querySelector('iframe')?.setAttribute('title', `${name}’s editor`);
  setText(pane.part('name'), name);
  setText(pane.part('role'), editor?.presence.sockets ? holdingOf(editor.presence) : role);
  setText(pane.part('absence'), absenceOf(pane, name));
  drawNotes(pane);
}

/** Draws the open note's footer, or else the list. */
function drawNotes(pane: Pane): void {
  const { editor } = pane;
  const note = editor?.note;
  const drawStatus = (element: Element, name: string) => {
    const status = editor?.snapshot.statusOf(name) ?? 'connecting';
    const isKnown = editor?.snapshot.status === 'ready';
    setText(element, isKnown ? LABELS[status] : '…');
    element.classList.toggle('wrong', isKnown && status !== 'synced');
  };

  setAttributes(pane.element, { 'data-view': editor ? (note ? 'note' : 'list') : undefined });
  for (const [name, button] of pane.noteButtons) drawStatus(button.lastChild as Element, name);
  if (!note) return;

  const count = note.view?.state.doc.length;
  setText(pane.part('length'), `${count ?? '?'} ${count === 1 ? 'character' : 'characters'}`);
  setText(pane.part('close-note'), `Close ${note.name}`);
  drawStatus(pane.part('sync'), note.name);
}

function drawOthers({ others }: Pair): void {
  const leader = others.find(({ isLeader }) => isLeader);
  setAttributes(byId('others'), {
    hidden: others.length === 0,
    'data-role': leader ? 'leader' : 'follower',
    'data-socket': leader !== undefined && leader.sockets > 0,
  });

  const labels = others.map((peer) => {
    const name = peer.note ? `${nameOf(peer)} (${peer.note})` : nameOf(peer);
    if (!peer.isLeader) return name;
    return `${name} ${peer.sockets > 0 ? holdingOf(peer) : 'leads'}`;
  });
  setText(byId('other-members'), labels.sort().join(' · '));
}

function roleOf({ editor, isClosed }: Pane, { leader }: Pair): string {
  if (!editor) return isClosed ? 'closed' : 'starting';
  if (editor.presence.isLeader) return 'leader';
  return leader ? 'follower' : 'idle';
}

function absenceOf({ editor, isClosed }: Pane, name: string): string {
  if (isClosed) return `${name} will be back.`;
  return editor?.note && !editor.view ? `Waiting for ${editor.note.name}…` : '';
}
