// Runs all of a measurement's clients in one child process, one command at a time.
import { setTimeout } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { PROTOCOLS } from './protocols.mjs';

/** The close code that asks a client to reconnect. */
const RESTART = 1012;
const ROOM_SIZE = 10;
const MAX_JOINING = 100;
const MAX_IN_FLIGHT = 100;
/** Pads a signal's timestamp to the size of an SDP description. */
const REST = ` ${'x'.repeat(1000)}`;
const LAST_SIGNALS_LIMIT_MS = 20_000;

class Client {
  constructor({ protocol, ports, index }) {
    this.id = `client-${index}`;
    this.room = `room-of-the-benchmark-${Math.floor(index / ROOM_SIZE)}`;
    this.port = ports[index % ports.length];
    this.protocol = PROTOCOLS[protocol];
  }

  /** Resolves when the client is in its room. */
  join() {
    return new Promise((resolve, reject) => {
      this.enter = (id) => {
        this.id = id;
        resolve();
      };
      this.fail = reject;
      this.connect();
    });
  }

  connect() {
    this.socket = this.protocol.connect(this);
    this.socket.on('open', () => this.protocol.greet(this));
    this.socket.on('message', (text) => this.protocol.onMessage(this, JSON.parse(text)));
    this.socket.on('error', this.fail);
    this.socket.on('close', (code) => {
      if (code !== RESTART) throw new Error(`A server closed a socket with ${code}.`);
      // Under load, one instance may declare another dead and disconnect the clients of reassigned
      // rooms. In-flight signals are lost.
      this.connect();
    });
  }

  send(message) {
    if (this.socket.readyState === WebSocket.OPEN) this.socket.send(JSON.stringify(message));
  }

  signal(to) {
    this.send(this.protocol.signal(to, performance.now() + REST));
  }

  receive(data) {
    arrived(performance.now() - Number.parseFloat(data));
  }
}

let clients = [];
/** Called with each received signal's latency in milliseconds. */
let arrived = () => undefined;

/** Sends a signal to the next client in the room. Senders rotate round-robin. */
function signal(number) {
  const from = number % clients.length;
  const first = from - (from % ROOM_SIZE);
  clients[from].signal(clients[first + ((from + 1 - first) % ROOM_SIZE)]);
}

const ACTS = {
  /** Returns joins per second. */
  async join({ protocol, ports, count }) {
    clients = Array.from({ length: count }, (_, index) => new Client({ protocol, ports, index }));
    const waiting = clients.values();
    const began = performance.now();
    const joining = Array.from({ length: MAX_JOINING }, async () => {
      for (const client of waiting) await client.join();
    });
    await Promise.all(joining);
    return (count * 1000) / (performance.now() - began);
  },

  /** Returns signal latencies at a steady rate, with `Infinity` for lost signals. */
  async signal({ perSecond, count }) {
    const times = [];
    arrived = (ms) => times.push(ms);
    const began = performance.now();
    for (let sent = 0; sent < count; await setTimeout(1)) {
      const due = Math.min(count, ((performance.now() - began) * perSecond) / 1000);
      for (; sent < due; sent += 1) signal(sent);
    }
    const end = performance.now() + LAST_SIGNALS_LIMIT_MS;
    while (times.length < count && performance.now() < end) await setTimeout(10);
    return [...times, ...Array(count - times.length).fill(Number.POSITIVE_INFINITY)];
  },

  /** Returns signals per second with `MAX_IN_FLIGHT` always in flight. */
  async flood({ ms }) {
    let sent = 0;
    let received = 0;
    arrived = () => {
      received += 1;
      signal(sent++);
    };
    while (sent < MAX_IN_FLIGHT) signal(sent++);
    await setTimeout(ms);
    arrived = () => undefined;
    return (received * 1000) / ms;
  },
};

process.on('message', async ({ act, ...options }) => process.send(await ACTS[act](options)));
process.on('disconnect', () => process.exit());
