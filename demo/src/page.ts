import type { Member } from '@doyen/core';
import { mountDevtools } from '@doyen/core/devtools';
import { type Progress, progressOf, type TileRecord } from './computation/progress.ts';
import { colorOf, colorOfEpoch, nameOf, shortId } from './name.ts';
import type { Tab } from './tab.ts';
import type { ClusterView, MemberView } from './view/cluster-view.ts';
import { Drawing } from './view/drawing.ts';
import { byId, html, keyed, setAttributes, setText } from './view/element.ts';
import { drawTimeline } from './view/history.ts';
import { MandelbrotCanvas, type Tint } from './view/mandelbrot-canvas.ts';
import { nameLinks } from './view/masthead.ts';
import { MemberList } from './view/member-list.ts';
import { PeerList } from './view/peer-list.ts';
import { RosterPicture } from './view/roster-picture.ts';
import { tabIcon } from './view/tab-icon.ts';
import { headlineOf, hintOf, type Situation } from './view/verdict.ts';

export interface PageActions {
  joinAgain(): void;
}

/** Round-trip times and the timeline change without an event. */
const REFRESH_MS = 1_000;

/** Renders the picture page and handles its buttons. */
export class Page {
  readonly #canvas = new MandelbrotCanvas(byId('canvas'), byId('outlines'));
  readonly #roster = new RosterPicture(byId('roster'));
  readonly #members = new MemberList(byId('members'), (id) => this.#toggleLink(id));
  readonly #peers = new PeerList(byId('peers'), byId('add-peer'));
  #unmountDevtools: (() => void) | undefined;
  #tab: Tab | null = null;
  #problem: string | null = null;
  readonly #drawing = new Drawing(() => this.#draw());

  constructor(actions: PageActions) {
    nameLinks();
    byId('join-again').addEventListener('click', () => actions.joinAgain());
    byId('leave').addEventListener('click', () => void this.#tab?.leave());
    byId('crash').addEventListener('click', () => this.#tab?.crash());
    byId('freeze').addEventListener('click', () => this.#toggleFreeze());
    byId('restart').addEventListener('click', () => void this.#tab?.computation.restart());
    for (const radio of document.getElementsByName('tint')) {
      radio.addEventListener('change', () => this.#drawing.now());
    }
    setInterval(() => this.#refresh(), REFRESH_MS);
  }

  show(tab: Tab): void {
    this.#tab = tab;
    tab.addEventListener('change', () => this.#drawing.soon());
    const { job } = tab.computation;
    job.subscribe((value) => {
      this.#canvas.show(value);
      this.#drawing.soon();
    });
    this.#unmountDevtools?.();
    this.#unmountDevtools = mountDevtools({ nodes: [tab.node], target: byId('devtools'), nameOf });
    this.#drawing.now();
  }

  /** Shows a network problem. Pass `null` to clear the message. */
  showProblem(problem: string | null): void {
    this.#problem = problem;
    this.#drawing.now();
  }

  /** Shows why this tab could not join. */
  showFailure(why: string): void {
    setText(byId('verdict'), 'This tab could not join.');
    setText(byId('hint'), why);
    setAttributes(byId('join-again'), { hidden: false });
  }

  #refresh(): void {
    drawTimeline(byId('strip'), this.#tab?.node.inspect().changes ?? []);
    this.#drawing.now();
  }

  #draw(): void {
    const tab = this.#tab;
    if (!tab) return;
    const progress = progressOf(tab.computation.job);
    const cluster = clusterOf(tab, progress);
    const isActive = tab.condition === 'running';
    const problem = this.#problem ?? (cluster.members.length === 1 ? tab.problem : null);
    const { leadingPeer } = this.#peers;
    drawState({ condition: tab.condition, state: tab.node.state, cluster, problem, leadingPeer });
    this.#roster.show(cluster);
    this.#members.show(cluster, isActive);
    this.#peers.show(isActive ? tab.address : null, cluster.leader);
    this.#drawPicture(tab, progress);
    drawControls(tab);
  }

  #drawPicture(tab: Tab, progress: Progress): void {
    const checked = document.querySelector<HTMLInputElement>('input[name="tint"]:checked');
    const tint = (checked?.value ?? 'member') as Tint;
    this.#canvas.outline(progress.tiles, tab.computation.inFlight, tint);
    drawProgress(progress);
    drawLegend(progress.tiles, tint);
  }

  #toggleLink(id: string): void {
    if (this.#tab?.isCut(id)) this.#tab.restore(id);
    else this.#tab?.cut(id);
  }

  #toggleFreeze(): void {
    if (this.#tab?.condition === 'frozen') this.#tab.thaw();
    else this.#tab?.freeze();
  }
}

function clusterOf(tab: Tab, progress: Progress): ClusterView {
  const { node } = tab;
  const leader = node.leadership.current?.id ?? null;
  const hasNeighbor = node.members.some(({ id, link }) => link === 'direct' && !tab.isCut(id));
  const members = node.members.map(({ id, status, link }) => ({
    id,
    isSelf: id === node.id,
    isLeader: id === leader,
    isSuspect: status === 'suspect',
    link: shownLink(link, tab.isCut(id), hasNeighbor),
    rttMs: node.rtt(id),
    tiles: progress.tiles.filter(({ by }) => by === id).length,
  }));
  return { self: node.id, leader, epoch: node.leadership.epoch, members };
}

function shownLink(link: Member['link'], isCut: boolean, hasNeighbor: boolean): MemberView['link'] {
  if (isCut) return 'cut';
  return link === 'relayed' && !hasNeighbor ? 'silent' : link;
}

function drawState(situation: Situation): void {
  const { cluster, state, condition } = situation;
  const leads = cluster.leader === cluster.self && condition === 'running';
  setText(byId('verdict'), headlineOf(situation));
  setText(byId('hint'), hintOf(situation));
  setText(byId('epoch'), String(cluster.epoch));
  setText(byId('self'), `${nameOf(cluster.self)} ${shortId(cluster.self)}`);
  setText(byId('state'), condition === 'running' ? state : condition);
  setText(byId('member-count'), String(cluster.members.length));
  setAttributes(document.body, { class: `${condition}${leads ? ' leads' : ''}` });
  document.title = `${leads ? '♛ ' : ''}${nameOf(cluster.self)} · epoch ${cluster.epoch} · Doyen`;
  setAttributes(byId('icon'), { href: tabIcon(cluster.self, leads) });
}

function drawProgress({ done, total, tiles, refusedStale }: Progress): void {
  const bar = byId<HTMLProgressElement>('progress');
  bar.max = Math.max(total, 1);
  bar.value = done;
  const again = tiles.filter(({ computed }) => computed > 1).length;
  setText(byId('done'), `${done} of ${total} tiles`);
  setText(byId('share'), total > 0 && done === total ? 'complete' : '');
  setText(byId('again'), String(again));
  setText(byId('refused'), String(refusedStale));
}

function drawLegend(tiles: readonly TileRecord[], tint: Tint): void {
  const counts = new Map<string, number>();
  for (const { by, epoch } of tiles) {
    const key = tint === 'epoch' ? String(epoch) : by;
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  const keys = tint === 'none' ? [] : [...counts.keys()].sort().map((key) => `${tint}:${key}`);
  const items = keyed(byId('legend'), keys, () =>
    html('li', {}, html('span', { class: 'dot' }), html('span')),
  );
  items.forEach((item, index) => {
    const key = keys[index]?.slice(tint.length + 1) ?? '';
    const color = tint === 'epoch' ? colorOfEpoch(Number(key)) : colorOf(key);
    const label = tint === 'epoch' ? `epoch ${key}` : nameOf(key);
    const [dot, text] = item.children;
    if (dot) setAttributes(dot, { style: `--color: ${color}` });
    if (text) setText(text, `${label}: ${counts.get(key) ?? 0}`);
  });
}

function drawControls({ condition }: Tab): void {
  const hasEnded = condition !== 'running' && condition !== 'frozen';
  for (const id of ['leave', 'crash', 'freeze']) setAttributes(byId(id), { disabled: hasEnded });
  setAttributes(byId('restart'), { disabled: condition !== 'running' });
  setAttributes(byId('join-again'), { hidden: !hasEnded });
  setText(byId('freeze'), condition === 'frozen' ? 'Thaw' : 'Freeze');
}
