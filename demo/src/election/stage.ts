import { byId, html, keyed, setAttributes, setText, svg } from '../view/element.ts';
import type { Cluster } from './cluster.ts';
import { type Member, NAMES } from './member.ts';
import { newsOf } from './news.ts';

/** The corners of a pentagon, in percent of the picture. */
const PLACES = [
  { x: 50, y: 14 },
  { x: 84, y: 45 },
  { x: 71, y: 86 },
  { x: 29, y: 86 },
  { x: 16, y: 45 },
];

/** Draws the members, their links, the sentence and the buttons. */
export function drawStage(cluster: Cluster): void {
  drawLinks(cluster);
  drawMembers(cluster);

  const { sentence, detail, waitingSince } = newsOf(cluster);
  const waitedMs = waitingSince && performance.now() - waitingSince;
  setText(byId('headline'), sentence);
  setText(byId('detail'), waitedMs ? `${detail}… ${Math.floor(waitedMs / 1000)} s` : detail);

  setText(byId('split'), cluster.isSplit ? 'Heal the network' : 'Split the network');
  for (const button of byId('faults').children) {
    // Unlike `disabled`, this keeps the keyboard focus during a failover.
    const isEnabled = cluster.isSettled || (cluster.isSplit && button.id === 'split');
    setAttributes(button, { 'aria-disabled': String(!isEnabled) });
  }
}

function drawLinks(cluster: Cluster): void {
  const { members } = cluster;
  const pairs = members.flatMap((one, index) =>
    members.slice(index + 1).map((other) => [one, other] as const),
  );
  const keys = pairs.map(([one, other]) => `${one.name} ${other.name}`);
  const lines = keyed(byId('links'), keys, (key) => {
    const [from, to] = key.split(' ').map(placeOf);
    return svg('line', { x1: from?.x, y1: from?.y, x2: to?.x, y2: to?.y });
  });

  pairs.forEach(([one, other], index) => {
    const isUp = hears(one, other) && hears(other, one);
    const state = isUp ? 'up' : 'silent';
    const line = lines[index] as Element;
    setAttributes(line, { class: cluster.isCut(one.name, other.name) ? 'cut' : state });
  });
}

function drawMembers(cluster: Cluster): void {
  const cards = keyed(byId('members'), NAMES, (name) => {
    const { x, y } = placeOf(name);
    const parts = [html('b', {}, name), html('span', { class: 'role' }), html('span'), html('em')];
    return html('li', { style: `left: ${x}%; top: ${y}%` }, ...parts);
  });

  cluster.members.forEach((member, index) => {
    const card = cards[index] as HTMLElement;
    const role = roleOf(member);
    const epoch = member.node ? `epoch ${member.node.leadership.epoch}` : '';
    const texts = [member.name, role, epoch, suspicionOf(member, cluster)];

    setAttributes(card, { 'data-role': role });
    for (const [place, text] of texts.entries()) setText(card.children[place] as Element, text);
  });
}

export function roleOf({ status, node, hasJob }: Member): string {
  if (status !== 'running') return status;
  if (!node || node.state === 'joining') return 'joining';
  // A node that finds nobody elects itself, but the page gives it no job to run.
  if (!hasJob && node.members.length === 1) return 'alone';

  const leader = node.leadership.current?.id;
  if (!leader) return 'has no leader';
  return leader === node.id ? 'leader' : `follows ${leader}`;
}

/** A suspect that stays silent is removed from the roster. */
function suspicionOf(member: Member, { members, isSplit }: Cluster): string {
  const observers = members.filter(({ status }) => status === 'running');
  const verdicts = observers.map((observer) => verdictOf(observer, member));
  const suspecting = verdicts.filter((verdict) => verdict === 'suspect').length;
  if (suspecting > 0) return `suspected by ${suspecting}`;

  const removing = verdicts.filter((verdict) => verdict === undefined).length;
  return isSplit && removing > 0 ? `removed by ${removing}` : '';
}

function hears(observer: Member, member: Member): boolean {
  return observer.status === 'running' && verdictOf(observer, member) === 'alive';
}

function verdictOf({ node }: Member, { name }: Member) {
  return node?.members.find(({ id }) => id === name)?.status;
}

function placeOf(name: string) {
  return PLACES[NAMES.indexOf(name)] as { x: number; y: number };
}
