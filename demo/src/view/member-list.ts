import { colorOf } from '../computation/member-colors.ts';
import { nameOf } from '../name.ts';
import type { Peer } from '../peers/peer.ts';
import type { Tab } from '../tab.ts';
import { type ClusterView, describeLink, type MemberView } from './cluster-view.ts';
import { html, keyed, setAttributes, setText } from './element.ts';

type Control = readonly [verb: string, isEnabled: boolean, act: () => void];

/** Lists the members and this page's peers, each with the buttons that break it. */
export function showMembers(
  list: HTMLElement,
  view: ClusterView,
  tab: Tab,
  peers: readonly Peer[],
): void {
  // This page's own come first, so that their buttons stay put. A peer may not be a member yet.
  const ids = [...new Set([view.self, ...[...peers, ...view.members].map(({ id }) => id)])];
  const rows = keyed(list, ids, makeRow);
  ids.forEach((id, index) => {
    const row = rows[index];
    if (!row) return;
    const member = view.members.find((other) => other.id === id);
    const peer = peers.find((other) => other.id === id);
    // A tab that has stopped no longer learns who leads.
    const leads = tab.condition === 'running' ? member?.isLeader : peer?.isLeader;
    setAttributes(row, { style: `--color: ${colorOf(view.colors, id)}` });
    showState(row, member, peer, leads ?? false);
    if (id === view.self) showControls(row, tabControls(tab), '');
    else showControls(row, [...peerControls(peer), linkControl(tab, id)], `: ${nameOf(id)}`);
  });
}

function tabControls(tab: Tab): Control[] {
  const isFrozen = tab.condition === 'frozen';
  const isAlive = isFrozen || tab.condition === 'running';
  return [
    ['Leave', isAlive, () => void tab.leave()],
    ['Crash', isAlive, () => tab.crash()],
    isFrozen ? ['Thaw', true, () => tab.thaw()] : ['Freeze', isAlive, () => tab.freeze()],
  ];
}

function peerControls(peer: Peer | undefined): Control[] {
  if (!peer) return [];
  const isRunning = peer.status === 'running';
  return [
    ['Close', isRunning, () => peer.close()],
    // Only a crash needs no cooperation from the worker.
    ['Crash', true, () => peer.crash()],
    ['Hang', isRunning, () => peer.hang()],
  ];
}

function linkControl(tab: Tab, id: string): Control {
  const isRunning = tab.condition === 'running';
  return tab.isCut(id)
    ? ['Restore link', isRunning, () => tab.restore(id)]
    : ['Cut link', isRunning, () => tab.cut(id)];
}

function makeRow(id: string): HTMLLIElement {
  return html(
    'li',
    {},
    html('span', { class: 'dot' }),
    html(
      'span',
      { class: 'who' },
      html('b', {}, nameOf(id)),
      html('span', { class: 'badge' }),
      html('span', { class: 'how quiet' }),
    ),
    html('span', { class: 'buttons' }),
  );
}

function showState(
  row: Element,
  member: MemberView | undefined,
  peer: Peer | undefined,
  leads: boolean,
): void {
  const [how, badge] = [row.querySelector('.how'), row.querySelector('.badge')];
  if (!how || !badge) return;
  const tiles = member?.tiles === 1 ? '1 tile' : `${member?.tiles} tiles`;
  const facts = [peer && 'peer', member && `${describeLink(member)} · ${tiles}`];
  setText(how, facts.filter(Boolean).join(' · '));
  const trouble = peer && peer.status !== 'running' ? peer.status : member?.isSuspect && 'suspect';
  setText(badge, trouble || 'leader');
  setAttributes(badge, {
    class: `badge ${trouble ? 'suspect' : 'leader'}`,
    hidden: !trouble && !leads,
  });
  setAttributes(row, { class: member?.isSuspect && 'suspect', 'data-peer': peer?.id });
}

function showControls(row: Element, controls: readonly Control[], labelSuffix: string): void {
  const parent = row.querySelector('.buttons');
  if (!parent) return;
  // Keyed by position, so that a button keeps the focus when Freeze becomes Thaw.
  const buttons = keyed(parent, Object.keys(controls), () =>
    html('button', { class: 'button small', type: 'button' }),
  );
  controls.forEach(([verb, isEnabled, act], index) => {
    const button = buttons[index];
    if (!button) return;
    setText(button, verb);
    setAttributes(button, { 'aria-label': verb + labelSuffix, disabled: !isEnabled });
    button.onclick = act;
  });
}
