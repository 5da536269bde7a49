import { byId, keyed, setAttributes, setText, svg } from '../view/element.ts';
import { drawServer, lineTo } from '../view/server-box.ts';
import { newsOf } from './news.ts';
import type { Pair } from './pair.ts';
import type { Pane } from './pane.ts';
import { nameOfMember, userAt } from './seat.ts';

/** Draws everything around the editors' frames. */
export function drawStage(pair: Pair): void {
  const [headline, detail] = newsOf(pair);
  setText(byId('headline'), headline);
  setText(byId('detail'), detail);

  const { report } = pair.server;
  drawServer(pair.server, report?.sockets);
  setText(byId('stored'), characters(report?.characters));

  drawLine(pair);
  for (const pane of pair.panes) drawPane(pane, pair);
  drawOthers(pair);

  // Unlike `disabled`, this keeps the keyboard focus during a failover.
  setAttributes(byId('close'), { 'aria-disabled': String(!pair.canCloseLeader) });
  setAttributes(byId('restart'), { 'aria-disabled': String(!pair.canRestart) });
}

function drawLine({ panes, others, leader, isConnected }: Pair): void {
  const paths: string[] = [];
  if (leader && isConnected) {
    const side = panes.findIndex(({ editor }) => editor?.node.id === leader.id);
    if (side >= 0) paths.push(lineTo(side, panes.length));
    // The line to another tab passes between the two editors.
    else if (others.some(({ id }) => id === leader.id)) paths.push(lineTo(0, 1));
  }

  keyed(byId('lines'), paths, (d) => svg('path', { d }));
}

function drawPane(pane: Pane, { isConnected }: Pair): void {
  const { element, editor } = pane;
  const part = (name: string) => element.querySelector(`.${name}`) as HTMLElement;
  const { name, color } = userAt(pane.seat);
  const role = roleOf(pane);

  setAttributes(element, { 'data-role': role, 'aria-label': name, style: `--color: ${color}` });
  element.querySelector('iframe')?.setAttribute('title', `${name}’s editor`);
  setText(part('name'), name);
  setText(part('role'), role === 'leader' && isConnected ? 'holds the socket' : role);
  setText(part('absence'), pane.isClosed ? `${name} will be back.` : '');
  setText(part('length'), editor ? characters(editor.view.state.doc.length) : '');

  const isSynced = editor?.provider.synced;
  setText(part('sync'), isSynced ? 'synced' : 'offline');
  part('sync').classList.toggle('wrong', !isSynced);
}

function drawOthers({ others, leader, isConnected }: Pair): void {
  const leads = others.some(({ id }) => id === leader?.id);
  setAttributes(byId('others'), {
    hidden: others.length === 0,
    'data-role': leads ? 'leader' : 'follower',
    'data-socket': leads && isConnected,
  });

  const labels = others.map((member) => {
    const name = nameOfMember(member);
    if (member.status === 'suspect') return `${name} is not responding`;
    if (member.id !== leader?.id) return name;
    return `${name} ${isConnected ? 'holds the socket' : 'leads'}`;
  });
  setText(byId('other-members'), labels.sort().join(' · '));
}

function roleOf({ editor, isClosed }: Pane): string {
  if (!editor) return isClosed ? 'closed' : 'starting';
  return editor.node.leadership.isSelf ? 'leader' : 'follower';
}

function characters(count: number | undefined): string {
  return `${count ?? '?'} ${count === 1 ? 'character' : 'characters'}`;
}
