// All clients of a measurement, in a process of their own. Does one thing at a time, as it is told.
import { setTimeout } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { PROTOCOLS } from './protocols.mjs';

/** The close code for clients that are to come back. */
const RESTART = 1012;
const ROOM_SIZE = 10;
const MAX_JOINING = 100;
const MAX_FLYING = 100;
/** The beginning of a signal is its time; with the rest it has the size of a description. */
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
    this.socket.on('message', (text) => this.protocol.hear(this, JSON.parse(text)));
    this.socket.on('error', this.fail);
    this.socket.on('close', (code) => {
      if (code !== RESTART) throw new Error(`A server closed a socket with ${code}.`);
      // On a busy machine one instance may take another for dead, and then closes the clients of rooms that
      // move. Signals on their way are lost.
      this.connect();
    });
  }

  say(message) {
    if (this.socket.readyState === WebSocket.OPEN) this.socket.send(JSON.stringify(message));
  }

  signal(to) {
    this.say(this.protocol.signal(to, performance.now() + REST));
  }

  receive(data) {
    arrived(performance.now() - Number.parseFloat(data));
  }
}

let clients = [];
/** What is done with the latency of a signal that has arrived, in milliseconds. */
let arrived = () => undefined;

/** Sends the signal of this number: to the next client of the room, from each client in turn. */
function signal(number) {
  const from = number % clients.length;
  const first = from - (from % ROOM_SIZE);
  clients[from].signal(clients[first + ((from + 1 - first) % ROOM_SIZE)]);
}

const ACTS = {
  /** Joins a second. */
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

  /** The latencies of signals that are sent at a steady rate; infinite where one is lost. */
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

  /** Signals that arrive in a second while `MAX_FLYING` of them are always on their way. */
  async flood({ ms }) {
    let sent = 0;
    let received = 0;
    arrived = () => {
      received += 1;
      signal(sent++);
    };
    while (sent < MAX_FLYING) signal(sent++);
    await setTimeout(ms);
    arrived = () => undefined;
    return (received * 1000) / ms;
  },
};

process.on('message', async ({ act, ...options }) => process.send(await ACTS[act](options)));
process.on('disconnect', () => process.exit());
