import { byId, html, keyed, setAttributes, setText, svg } from '../view/element.ts';
import { drawServer, lineTo } from '../view/server-box.ts';
import type { Order } from './api.ts';
import type { Cluster } from './cluster.ts';
import type { Member, MemberState } from './member.ts';
import { newsOf } from './news.ts';

/** By one row's height. */
const SLIDE = { translate: ['0 -1.5rem', '0 0'] };
const SLIDE_TIMING = { duration: 100, easing: 'ease-out' };

const narrow = matchMedia('(max-width: 640px)');
const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

/**
 * Draws the server, a window for each member, and a line for each socket that the server reports.
 */
export function drawStage(cluster: Cluster): void {
  const [headline, detail] = newsOf(cluster);
  setText(byId('headline'), headline);
  setText(byId('detail'), detail);
  drawServer(cluster.server, cluster.server.report?.sockets.length);
  drawLines(cluster);
  for (const member of cluster.members) drawMember(member);
  drawOthers(cluster.others);
  setAttributes(byId('another-tab'), { href: cluster.nextTab });
  // Unlike `disabled`, this keeps the keyboard focus during a failover.
  for (const button of byId('faults').children)
    setAttributes(button, { 'aria-disabled': String(!cluster.isSettled) });
}

function drawLines({ server, members, others, leader }: Cluster): void {
  const ids = [...new Set(server.report?.sockets)];
  const columns = members.length + (others.length > 0 && !narrow.matches ? 1 : 0);
  const lines = keyed(byId('lines'), ids, () => svg('path'));
  ids.forEach((id, index) => {
    const own = members.findIndex(({ state }) => state.id === id);
    // The last column stands for all other tabs. On a phone they are below, past the left edge.
    const column = own >= 0 ? own : narrow.matches ? -0.5 : members.length;
    setAttributes(lines[index] as Element, {
      d: lineTo(column, columns),
      class: id === leader?.id ? 'live' : 'stale',
    });
  });
}

function drawMember({ state, tally }: Member): void {
  const frame = document.getElementById(state.name) ?? addWindow(state.name);
  const part = (name: string) => frame.querySelector(`.${name}`) as HTMLElement;
  const role = roleOf(state);
  setAttributes(frame, { 'data-role': role });
  setText(part('role'), role);
  for (const count of ['received', 'missed', 'repeated'] as const) {
    setText(part(count), String(tally[count]));
    part(count).classList.toggle('wrong', count !== 'received' && tally[count] > 0);
  }
  setText(part('covered'), tally.covered > 0 ? `${tally.covered} covered by a snapshot` : '');
  drawOrders(part('orders ol'), tally.recent);
}

function drawOrders(list: HTMLElement, orders: readonly Order[]): void {
  const previous = list.firstElementChild;
  const items = new Map(orders.map(({ id, item }) => [String(id), item]));
  const [newest] = keyed(list, [...items.keys()], (id) =>
    html('li', {}, html('b', {}, `#${id.slice(-3)}`), ` ${items.get(id)}`),
  );

  // The compositor slides the whole list. Growing the new row instead would lay out and paint the
  // page in every frame, twice a second for as long as it is open.
  if (newest && newest !== previous && !reducedMotion.matches) list.animate(SLIDE, SLIDE_TIMING);
}

function addWindow(name: string): HTMLElement {
  const template = byId<HTMLTemplateElement>('window');
  const frame = template.content.firstElementChild?.cloneNode(true) as HTMLElement;
  setAttributes(frame, { id: name, 'aria-label': name });
  frame.querySelector('.name')?.replaceChildren(name);
  byId('others').before(frame);
  return frame;
}

function drawOthers(others: readonly MemberState[]): void {
  const role = others.some(({ isLeader }) => isLeader) ? 'leader' : 'follower';
  setAttributes(byId('others'), { hidden: others.length === 0, 'data-role': role });
  const ids = others.map(({ id }) => id);
  const rows = keyed(byId('other-members'), ids, () => html('li'));
  others.forEach((member, index) => {
    setText(rows[index] as Element, `${member.name}: ${roleOf(member)}`);
  });
}

function roleOf({ status, isLeader }: MemberState): string {
  if (status !== 'running') return status;
  return isLeader ? 'leader' : 'follower';
}
