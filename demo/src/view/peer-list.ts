import type { Address } from '../address.ts';
import { colorOf, nameOf } from '../name.ts';
import { Peer } from '../peers/peer.ts';
import { html, setAttributes, setText } from './element.ts';

/** Each peer keeps a CPU core busy. */
const MAX_PEERS = 6;

/** Lists this page's peers, each with buttons that close, crash or hang it. */
export class PeerList {
  readonly #root: HTMLElement;
  readonly #addButton: HTMLElement;
  readonly #rows = new Map<Peer, HTMLLIElement>();
  #address: Address | null = null;
  #leader: string | null = null;

  constructor(root: HTMLElement, addButton: HTMLElement) {
    this.#root = root;
    this.#addButton = addButton;
    addButton.addEventListener('click', () => this.#add());
  }

  /** @param address - Where new peers join, or `null` while this tab cannot connect them. */
  show(address: Address | null, leader: string | null): void {
    this.#address = address;
    this.#leader = address ? leader : this.leadingPeer;
    this.#draw();
  }

  /** The ID of the peer that reports being the leader. A tab that has stopped cannot find out otherwise. */
  get leadingPeer(): string | null {
    return [...this.#rows.keys()].find(({ isLeader }) => isLeader)?.id ?? null;
  }

  #add(): void {
    if (!this.#address) return;
    const peer = new Peer(this.#address, () => this.#draw());
    this.#rows.set(peer, this.#root.appendChild(makeRow(peer)));
    this.#draw();
  }

  #draw(): void {
    for (const [peer, row] of this.#rows) {
      if (peer.status === 'gone') {
        row.remove();
        this.#rows.delete(peer);
      } else showRow(row, peer, peer.id === this.#leader);
    }
    setAttributes(this.#addButton, { disabled: !this.#address || this.#rows.size >= MAX_PEERS });
  }
}

function makeRow(peer: Peer): HTMLLIElement {
  const name = nameOf(peer.id);
  const button = (verb: string, onClick: () => void, style = '') => {
    const attributes = { class: `button small ${style}`, 'aria-label': `${verb} ${name}` };
    const element = html('button', { type: 'button', ...attributes }, verb);
    element.addEventListener('click', onClick);
    return element;
  };
  return html(
    'li',
    { 'data-peer': peer.id },
    html('span', { class: 'dot', style: `--color: ${colorOf(peer.id)}` }),
    html('span', { class: 'who' }, html('b', {}, name), html('span', { class: 'badge' })),
    button('Close', () => peer.close()),
    button('Crash', () => peer.crash(), 'danger'),
    button('Hang', () => peer.hang()),
  );
}

function showRow(row: HTMLLIElement, { status }: Peer, isLeader: boolean): void {
  const isRunning = status === 'running';
  // Only a crash needs no cooperation from the worker.
  for (const button of row.querySelectorAll('button:not(.danger)')) {
    setAttributes(button, { disabled: !isRunning });
  }
  const badge = row.querySelector('.badge');
  if (!badge) return;
  setText(badge, isRunning ? 'leader' : status);
  setAttributes(badge, {
    class: `badge ${isRunning ? 'leader' : 'suspect'}`,
    hidden: isRunning && !isLeader,
  });
}
