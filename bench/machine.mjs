import { byRank } from '../packages/core/dist/engines/mesh/machine/election/by-rank/by-rank.js';
import { oldestNode } from '../packages/core/dist/engines/mesh/machine/election/strategy.js';
import { Machine } from '../packages/core/dist/engines/mesh/machine/machine.js';
import { heapBytes } from './heap.mjs';
import { generator } from './random.mjs';
import { spread, table } from './statistics.mjs';

const NODES = 10;
/** Lets the nodes connect and elect a leader before measuring. */
const WARM_UP_MS = 20_000;
const PAYLOAD = new Uint8Array(100);

/**
 * Measures single-core state machine throughput in virtual time, without I/O. Each message counts
 * once, on receipt, and the time includes encoding, decoding and handling.
 */
export async function run({ isSmoke }) {
  const messages = isSmoke ? 20_000 : 500_000;
  const runs = isSmoke ? 1 : 7;
  const rows = [];
  for (const [name, work] of Object.entries({
    heartbeats,
    'channel messages of 100 B': channels,
  })) {
    const results = Array.from({ length: runs }, () => measure(work, messages));
    const rates = results.map(({ rate }) => rate);
    const growths = results.map(({ growthBytes }) => growthBytes / 1000);
    rows.push([name, spread(rates), `${spread(growths)} kB`]);
  }
  console.log(`${NODES} nodes in full mesh, ${messages.toLocaleString('en')} messages per run.`);
  console.log(`Median of ${runs} (min–max); budget: 200,000 messages per second.\n`);
  table(['traffic', 'messages per second', 'heap growth in the second half'], rows);
}

function measure(work, messages) {
  const mesh = new Mesh(NODES);
  mesh.run(WARM_UP_MS);
  if (!mesh.isElected) throw new Error('The nodes have not elected a leader.');
  const started = performance.now();
  const first = mesh.received;
  while (mesh.received - first < messages / 2) work(mesh);
  const halfway = heapBytes();
  const paused = halfway.tookMs;
  while (mesh.received - first < messages) work(mesh);
  const tookMs = performance.now() - started - paused;
  const growthBytes = heapBytes().bytes - halfway.bytes;
  return { rate: ((mesh.received - first) / tookMs) * 1000, growthBytes };
}

function heartbeats(mesh) {
  mesh.run(1_000);
}

/** Sends one second's worth of channel messages and heartbeats. */
function channels(mesh) {
  for (let count = 0; count < 100; count += 1) mesh.broadcast(PAYLOAD);
  mesh.run(1_000);
}

/** Machines connected by ordered, zero-latency links. */
class Mesh {
  received = 0;
  #now = 0;
  #nodes;
  #queue = [];

  constructor(count) {
    this.#nodes = Array.from({ length: count }, (_, at) => new Machine(options(at)));
    for (const [at, machine] of this.#nodes.entries()) {
      for (const to of this.#nodes.keys())
        if (to !== at) machine.input(0, (it) => it.linkUp(String(to)));
      machine.input(0, (it) => it.discovery(0));
      this.#collect(at);
    }
    this.#deliver();
  }

  get isElected() {
    const leaders = new Set(this.#nodes.map(({ leader }) => leader?.id));
    return leaders.size === 1 && !leaders.has(undefined);
  }

  broadcast(bytes) {
    this.#nodes[0].input(this.#now, (it) =>
      it.channelSend({ channel: 'bench', to: null, data: bytes, epoch: 0 }),
    );
    this.#collect(0);
    this.#deliver();
  }

  /** Advances virtual time. */
  run(ms) {
    const end = this.#now + ms;
    for (;;) {
      const next = Math.min(...this.#nodes.map((machine) => machine.nextDeadline()));
      if (next > end) break;
      this.#now = Math.max(this.#now, next);
      for (const [at, machine] of this.#nodes.entries()) {
        if (machine.nextDeadline() > this.#now) continue;
        machine.advance(this.#now);
        this.#collect(at);
      }
      this.#deliver();
    }
    this.#now = end;
  }

  #collect(from) {
    for (const effect of this.#nodes[from].drain()) {
      if (effect.type === 'send') this.#queue.push(from, Number(effect.peer), effect.bytes);
      else if (effect.type === 'violation') throw new Error(effect.detail);
    }
  }

  #deliver() {
    for (let at = 0; at < this.#queue.length; at += 3) {
      const [from, to, bytes] = [this.#queue[at], this.#queue[at + 1], this.#queue[at + 2]];
      this.received += 1;
      this.#nodes[to].input(this.#now, (it) => it.receive(String(from), bytes));
      this.#collect(to);
    }
    this.#queue.length = 0;
  }
}

function options(at) {
  const strategy = oldestNode();
  return {
    id: `n${String(at).padStart(2, '0')}`,
    instance: `instance-${at}`,
    startedAt: 1_000 + at,
    elect: byRank(strategy),
    fingerprint: strategy.name,
    detection: { heartbeatIntervalMs: 1_000, suspicionMs: 20_000, minLeaderSuspicionMs: 2_000 },
    joinGraceMs: 3_000,
    isMinEpochPending: false,
    random: generator(at + 1),
    now: 0,
    wallNow: 1_800_000_000_000,
  };
}
