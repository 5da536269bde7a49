import { EventEmitter } from 'node:events';
import type { Simulation } from '@doyen/core/testing';
import type { Hocuspocus } from '@hocuspocus/server';
import { currentTab, runAs } from '../virtual-platform.ts';
import { Link } from './link.ts';

/** The server's end of a simulated WebSocket, with the part of `ws` that servers use. */
export class ServerEnd extends EventEmitter {
  readyState = 1;
  readonly url: string;
  /** The tab that has opened it. */
  readonly tab: string;
  readonly #client: ClientEnd;

  constructor(client: ClientEnd) {
    super();
    this.#client = client;
    this.url = client.url;
    this.tab = client.tab;
  }

  send(data: string | Uint8Array): void {
    const copy = typeof data === 'string' ? data : data.slice().buffer;
    this.#client.receive(new MessageEvent('message', { data: copy }), data.length);
  }

  ping(): void {
    this.#client.afterRoundTrip(() => this.emit('pong'));
  }

  close(code = 1005, reason = ''): void {
    if (this.readyState !== 1) return;
    this.readyState = 3;
    this.#client.drain(code === 1006 ? 0 : DRAIN_MS);
    this.#client.receive(Object.assign(new Event('close'), { code, reason, wasClean: true }));
    this.emit('close', code, Buffer.alloc(0));
  }
}

export function serveHocuspocus(server: Hocuspocus, end: ServerEnd): void {
  const client = server.handleConnection(
    end as never,
    new Request(end.url.replace('ws:', 'http:')),
  );
  end.on('message', (data) => client.handleMessage(data));
  end.on('close', (code) => client.handleClose({ code, reason: '' }));
}

/** Connects simulated tabs to a server, in virtual time. */
export class Network {
  /** `down` refuses connections, and `silent` loses everything. */
  state: 'up' | 'down' | 'silent' = 'up';
  /** Every connection so far. */
  readonly ends: ServerEnd[] = [];
  readonly uplink: Link;
  readonly downlink: Link;
  readonly sim: Simulation;
  readonly serve: (end: ServerEnd) => void;
  readonly WebSocket: typeof WebSocket;

  constructor(sim: Simulation, serve: (end: ServerEnd) => void) {
    this.sim = sim;
    this.serve = serve;
    this.uplink = new Link(sim);
    this.downlink = new Link(sim);
    const network = this;
    this.WebSocket = class extends ClientEnd {
      constructor(url: string) {
        super(network, url);
      }
    } as unknown as typeof WebSocket;
  }

  /** The open connections of the cluster's members. */
  get open(): ServerEnd[] {
    return this.ends.filter(({ readyState, tab }) => readyState === 1 && tab !== '');
  }

  /** Limits each direction. */
  throttle(bytesPerSecond: number): void {
    this.uplink.bytesPerSecond = bytesPerSecond;
    this.downlink.bytesPerSecond = bytesPerSecond;
  }

  /** Ends the connections of one tab, or all. */
  drop(tab?: string): void {
    for (const end of this.ends) if (end.tab === (tab ?? end.tab)) end.close(1006);
  }

  /**
   * Runs `arrive` in a tab or, without one, on the server. A tab that hangs gets it when it wakes.
   */
  carry(tab: string, arrive: () => void): void {
    if (this.state === 'silent') return;
    if (tab !== '' && !this.sim.running.includes(tab)) return;
    void this.sim.sleep(LATENCY_MS, tab === '' ? {} : { node: tab }).then(() => runAs(tab, arrive));
  }
}

class ClientEnd extends EventTarget {
  static readonly OPEN = 1;
  readonly OPEN = 1;
  readonly bufferedAmount = 0;
  readonly protocol = '';
  readonly tab = currentTab();
  readonly url: string;
  readyState = 0;
  readonly #network: Network;
  #server: ServerEnd | undefined;

  constructor(network: Network, url: string) {
    super();
    this.#network = network;
    this.url = url;
    network.carry('', () => {
      if (this.readyState !== 0) return;
      if (network.state === 'down') {
        this.receive(new Event('error'));
        const closure = { code: 1006, reason: '', wasClean: false };
        return this.receive(Object.assign(new Event('close'), closure));
      }
      this.#server = new ServerEnd(this);
      network.ends.push(this.#server);
      this.receive(new Event('open'));
      network.serve(this.#server);
    });
  }

  send(data: string | Uint8Array): void {
    if (this.readyState !== 1) return;
    const copy = typeof data === 'string' ? data : data.slice();
    this.#upload(copy.length, () => {
      if (this.#server?.readyState === 1) this.#server.emit('message', copy);
    });
  }

  close(): void {
    if (this.readyState >= 2) return;
    this.readyState = 2;
    const { uplink, sim } = this.#network;
    if (uplink.isBusy(this)) void sim.sleep(DRAIN_MS).then(() => this.#server?.close(1006));
    this.#upload(0, () => this.#server?.close());
  }

  /** A ping waits behind other messages, in both directions. */
  afterRoundTrip(act: () => void): void {
    const { uplink, downlink } = this.#network;
    downlink.send(this, 0, () => uplink.send(this, 0, act));
  }

  /** The server has closed the socket. What it had sent keeps arriving for this long. */
  drain(ms: number): void {
    const { uplink, downlink, sim } = this.#network;
    uplink.cut(this);
    if (ms === 0) downlink.cut(this);
    if (!downlink.isBusy(this)) return;

    void sim.sleep(ms).then(() => {
      downlink.cut(this);
      this.receive(Object.assign(new Event('close'), { code: 1006, reason: '', wasClean: false }));
    });
  }

  receive(event: Event, bytes = 0): void {
    this.#network.downlink.send(this, bytes, () => this.#deliver(event));
  }

  #upload(bytes: number, arrive: () => void): void {
    this.#network.uplink.send(this, bytes, () => this.#network.carry('', arrive));
  }

  #deliver(event: Event): void {
    this.#network.carry(this.tab, () => {
      if (this.readyState === 3 || (this.readyState === 2 && event.type !== 'close')) return;
      if (event.type === 'open') this.readyState = 1;
      if (event.type === 'close') this.readyState = 3;
      Object(this)[`on${event.type}`]?.(event);
      this.dispatchEvent(event);
    });
  }
}

const LATENCY_MS = 15;
/** Closing a socket cancels nothing until the closing handshake times out, as in Chromium. */
const DRAIN_MS = 20_000;
