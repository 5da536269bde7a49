import { type Address, MAX_PEERS } from '../address.ts';
import { Peer } from './peer.ts';

/** This page's peers. They outlive the tab's node. */
export class Peers {
  readonly #onChange: () => void;
  #all: readonly Peer[] = [];

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  get all(): readonly Peer[] {
    return this.#all;
  }

  get isFull(): boolean {
    return this.#all.length >= MAX_PEERS;
  }

  add(address: Address): void {
    if (this.isFull) return;
    const peer = new Peer(address, () => {
      this.#all = this.#all.filter(({ status }) => status !== 'gone');
      this.#onChange();
    });
    this.#all = [...this.#all, peer];
    this.#onChange();
  }

  /** Adds peers until there are as many as the address asks for. */
  fill(address: Address): void {
    while (this.#all.length < address.peers && !this.isFull) this.add(address);
  }
}
