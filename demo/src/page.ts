import type { Member } from '@doyen/core';
import { mountDevtools } from '@doyen/core/devtools';
import { type ColorOwners, colorOf } from './computation/member-colors.ts';
import { type Progress, progressOf, type TileRecord } from './computation/progress.ts';
import { colorOfEpoch, nameOf } from './name.ts';
import { Peers } from './peers/peers.ts';
import type { Tab } from './tab.ts';
import type { ClusterView, MemberView } from './view/cluster-view.ts';
import { Drawing } from './view/drawing.ts';
import { byId, html, keyed, setAttributes, setText } from './view/element.ts';
import { drawTimeline } from './view/history.ts';
import { MandelbrotCanvas, type Tint } from './view/mandelbrot-canvas.ts';
import { nameLinks } from './view/masthead.ts';
import { showMembers } from './view/member-list.ts';
import { RosterPicture } from './view/roster-picture.ts';
import { tabIcon } from './view/tab-icon.ts';
import { headlineOf, hintOf, type Situation } from './view/verdict.ts';
import { showWayOut } from './view/way-out.ts';

export interface PageActions {
  joinAgain(): void;
}

/** Round-trip times and the timeline change without an event. */
const REFRESH_MS = 1_000;

/** Renders the picture page and handles its buttons. */
export class Page {
  readonly #canvas = new MandelbrotCanvas(byId('canvas'), byId('outlines'));
  readonly #roster = new RosterPicture(byId('roster'));
  readonly #peers = new Peers(() => this.#drawing.soon());
  readonly #actions: PageActions;
  #isCrashPending = false;
  /** The member that “Crash the leader” last hit, from any page. */
  #victim: string | null = null;
  #unmountDevtools: (() => void) | undefined;
  #tab: Tab | null = null;
  readonly #drawing = new Drawing(() => keepFocus(() => this.#draw()));

  constructor(actions: PageActions) {
    this.#actions = actions;
    nameLinks();
    byId('join-again').addEventListener('click', () => actions.joinAgain());
    byId('crash-leader').addEventListener('click', () => void this.#crashLeader());
    byId('add-peer').addEventListener('click', () => {
      if (this.#tab) this.#peers.add(this.#tab.address);
    });
    byId('restart').addEventListener('click', () => void this.#tab?.computation.restart());
    for (const radio of document.getElementsByName('tint')) {
      radio.addEventListener('change', () => this.#drawing.now());
    }
    setInterval(() => this.#refresh(), REFRESH_MS);
  }

  show(tab: Tab): void {
    this.#tab = tab;
    tab.addEventListener('change', () => this.#drawing.soon());
    tab.onCrashRequest = (member) => this.#replace(tab, member);
    void tab.discovered().then(() => this.#peers.fill(tab.address));
    const { job } = tab.computation;
    job.subscribe((value) => {
      if (job.isReady) this.#canvas.show(value);
      this.#drawing.soon();
    });
    this.#unmountDevtools?.();
    this.#unmountDevtools = mountDevtools({ nodes: [tab.node], target: byId('devtools'), nameOf });
    this.#drawing.now();
  }

  /** Shows why this tab could not join. */
  showFailure(error: unknown): void {
    // The next drawing of a former tab would replace the message.
    this.#tab = null;
    setText(byId('verdict'), 'This tab could not join.');
    showWayOut(byId('hint'), error);
    for (const id of ['crash-leader', 'join-again']) setAttributes(byId(id), { hidden: true });
  }

  #refresh(): void {
    const tab = this.#tab;
    if (tab) drawTimeline(byId('strip'), tab.node.inspect().changes, colorsOf(tab));
    this.#drawing.now();
  }

  #draw(): void {
    const tab = this.#tab;
    if (!tab) return;
    const progress = progressOf(tab.computation.job);
    const cluster = clusterOf(tab, progress);
    const { condition, node } = tab;
    const peers = this.#peers.all;
    const isOnlyTab = cluster.members.every(
      ({ id, isSelf }) => isSelf || peers.some((peer) => peer.id === id),
    );
    setText(byId('problem'), (isOnlyTab ? tab.problem : null) ?? tab.address.mistake ?? '');
    drawState({
      condition,
      state: node.state,
      cluster,
      progress,
      leadingPeer: peers.find(({ isLeader }) => isLeader)?.id ?? null,
      isCrashPending: this.#isCrashPending,
      hasLeaderCrashed: cluster.leader !== null && cluster.leader === this.#victim,
    });
    this.#roster.show(cluster);
    showMembers(byId('members'), cluster, tab, peers);
    // A tab that joins again has no picture yet, and drawing that would look like lost work.
    if (tab.computation.job.isReady) this.#drawPicture(tab, progress);
    drawControls(tab, this.#peers, this.#canCrashLeader);
  }

  #drawPicture(tab: Tab, progress: Progress): void {
    const checked = document.querySelector<HTMLInputElement>('input[name="tint"]:checked');
    const tint = (checked?.value ?? 'epoch') as Tint;
    this.#canvas.outline(progress.tiles, tab.computation.inFlight, tint, colorsOf(tab));
    drawProgress(progress);
    drawLegend(progress.tiles, tint, colorsOf(tab));
  }

  get #canCrashLeader(): boolean {
    const leader = this.#tab?.node.leadership.current?.id;
    if (!leader || leader === this.#victim || this.#isCrashPending) return false;
    return this.#tab?.canCrashLeader === true;
  }

  async #crashLeader(): Promise<void> {
    if (!this.#canCrashLeader) return;
    this.#isCrashPending = true;
    this.#drawing.soon();
    try {
      await this.#tab?.crashLeader();
    } finally {
      this.#isCrashPending = false;
      this.#drawing.soon();
    }
  }

  /** Crashes a member if it runs in this page, and starts another in its place. */
  #replace(tab: Tab, member: string): void {
    this.#victim = member;
    this.#drawing.soon();
    const peer = this.#peers.all.find(({ id }) => id === member);
    if (peer) {
      peer.crash();
      this.#peers.add(tab.address);
    } else if (member === tab.node.id && tab.condition === 'running') {
      tab.crash();
      this.#actions.joinAgain();
    }
  }
}

/** A button that `draw` disables, hides or removes would drop the keyboard focus to the body. */
function keepFocus(draw: () => void): void {
  const focused = document.activeElement;
  draw();

  const isUsable = (element: Element) =>
    element.isConnected && !element.matches(':disabled, [hidden]');
  if (!(focused instanceof HTMLButtonElement) || isUsable(focused)) return;
  const controls = ['join-again', 'crash-leader', 'add-peer', 'another-tab'].map((id) => byId(id));
  // A pointer's user has not asked to scroll.
  controls.find(isUsable)?.focus({ preventScroll: true });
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
  return { self: node.id, leader, epoch: node.leadership.epoch, members, colors: colorsOf(tab) };
}

function colorsOf({ computation }: Tab): ColorOwners {
  return computation.job.value.colors;
}

function shownLink(link: Member['link'], isCut: boolean, hasNeighbor: boolean): MemberView['link'] {
  if (isCut) return 'cut';
  return link === 'relayed' && !hasNeighbor ? 'silent' : link;
}

function drawState(situation: Situation): void {
  const { cluster, condition } = situation;
  const leads = cluster.leader === cluster.self && condition === 'running';
  setText(byId('verdict'), headlineOf(situation));
  setText(byId('hint'), hintOf(situation));
  setText(byId('epoch'), String(cluster.epoch));
  setText(byId('member-count'), String(cluster.members.length));
  setAttributes(document.body, { class: `${condition}${leads ? ' leads' : ''}` });
  const title = `${leads ? '♛ ' : ''}${nameOf(cluster.self)} · epoch ${cluster.epoch} · Doyen`;
  if (document.title !== title) document.title = title;
  setAttributes(byId('icon'), { href: tabIcon(colorOf(cluster.colors, cluster.self), leads) });
}

function drawProgress({ done, total, tiles, refusedStale }: Progress): void {
  setAttributes(byId('progress'), { max: Math.max(total, 1), value: done });
  const again = tiles.filter(({ computed }) => computed > 1).length;
  setText(byId('done'), `${done} of ${total} tiles`);
  setText(byId('share'), total > 0 && done === total ? 'complete' : '');
  setText(byId('again'), String(again));
  setText(byId('refused'), String(refusedStale));
}

function drawLegend(tiles: readonly TileRecord[], tint: Tint, colors: ColorOwners): void {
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
    const color = tint === 'epoch' ? colorOfEpoch(Number(key)) : colorOf(colors, key);
    const label = tint === 'epoch' ? `epoch ${key}` : nameOf(key);
    const [dot, text] = item.children;
    if (dot) setAttributes(dot, { style: `--color: ${color}` });
    if (text) setText(text, `${label}: ${counts.get(key) ?? 0}`);
  });
}

function drawControls({ condition }: Tab, peers: Peers, canCrashLeader: boolean): void {
  const isIdle = condition !== 'running';
  const hasEnded = isIdle && condition !== 'frozen';
  // Unlike `disabled`, this keeps the keyboard focus during a failover.
  setAttributes(byId('crash-leader'), {
    'aria-disabled': String(!canCrashLeader),
    hidden: hasEnded,
  });
  setAttributes(byId('add-peer'), { disabled: isIdle || peers.isFull });
  setAttributes(byId('restart'), { disabled: isIdle });
  setAttributes(byId('join-again'), { hidden: !hasEnded });
}
