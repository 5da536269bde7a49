import { setImmediate } from 'node:timers/promises';
import { heapBytes } from './heap.mjs';
import { HubTarget } from './hostile/hub.mjs';
import { MachineTarget } from './hostile/machine.mjs';
import { Attacker, KINDS } from './hostile/mutations.mjs';
import { ProofTarget } from './hostile/proofs.mjs';
import { InsiderTarget, SealedTarget } from './hostile/signals.mjs';
import { Dice } from './random.mjs';
import { row, table } from './statistics.mjs';

/** Ten million messages in total. The encrypted targets are slower, so they get fewer. */
const PLAN = [
  [HubTarget, 4_000_000],
  [MachineTarget, 4_000_000],
  [SealedTarget, 500_000],
  [InsiderTarget, 500_000],
  [ProofTarget, 1_000_000],
];
const SMOKE_SHARE = 1 / 1_000;
/**
 * The heap is measured after each of these fractions of the messages. The first is a warm-up that
 * compiles most code and fills the bounded tables.
 */
const SHARES = [0.1, 0.4, 0.5];
/** Allows for late JIT compilation. This is under one byte per message to the hub or machine. */
const MAX_GROWTH_BYTES = 2_000_000;
const SEED = 1;

/** Fuzzes every parser of remote input. Fails if one throws or the heap grows. */
export async function run({ isSmoke }) {
  const share = isSmoke ? SMOKE_SHARE : 1;
  const total = PLAN.reduce((sum, [, count]) => sum + count * share, 0);
  console.log(`${total.toLocaleString('en')} messages, seed ${SEED}.`);
  console.log('Signals and proofs get fewer messages, because encryption is slower.\n');
  table(TOTALS, []);
  const results = [];
  for (const [Target, count] of PLAN) {
    results.push(await attack(Target, count * share));
    row(totalsOf(results.at(-1)));
  }
  printAccepted(results);
  printTypes(results);
  const bad = results.filter(({ thrown, growth }) => thrown.size > 0 || growth > MAX_GROWTH_BYTES);
  for (const { name, thrown } of bad)
    for (const [error, times] of thrown) console.log(`\n${name}, ${times} times: ${error}`);
  if (bad.length > 0)
    throw new Error(
      `These targets threw or leaked memory: ${bad.map(({ name }) => name).join('; ')}`,
    );
}

async function attack(Target, count) {
  const dice = new Dice(SEED);
  const target = new Target(dice);
  const attacker = new Attacker(dice, target);
  const tally = { thrown: new Map(), sent: {}, accepted: {}, types: {} };
  const send = async (messages) => {
    for (let sent = 0; sent < messages; sent += 1) {
      // Yield to the event loop so that the run can be interrupted.
      if (sent % 10_000 === 0) await setImmediate();
      sendOne(attacker, target, tally);
    }
  };
  const heap = [];
  const started = performance.now();
  for (const share of SHARES) {
    await send(count * share);
    attacker.forget();
    target.rest?.();
    heap.push(heapBytes().bytes);
  }
  const rate = (count / (performance.now() - started)) * 1000;
  const { name, note } = target;
  return { name, note, count, rate, heap, growth: heap.at(-1) - heap[0], ...tally };
}

function sendOne(attacker, target, { thrown, sent, accepted, types }) {
  const { kind, bytes } = attacker.next();
  sent[kind] = (sent[kind] ?? 0) + 1;
  try {
    const type = target.receive(bytes);
    if (type === null) return;
    accepted[kind] = (accepted[kind] ?? 0) + 1;
    types[type] = (types[type] ?? 0) + 1;
  } catch (error) {
    thrown.set(error.stack, (thrown.get(error.stack) ?? 0) + 1);
  }
}

const TOTALS = [
  'target',
  'messages',
  'per second',
  'thrown',
  'heap at 10%, MB',
  'at 50%',
  'at 100%',
];

function totalsOf({ name, count, rate, thrown, heap }) {
  return [
    name,
    count.toLocaleString('en'),
    Math.round(rate).toLocaleString('en'),
    [...thrown.values()].reduce((sum, times) => sum + times, 0),
    ...heap.map((bytes) => (bytes / 1e6).toFixed(2)),
  ];
}

function printAccepted(results) {
  console.log('\nMessages accepted as valid, by mutation.\n');
  const share = ({ sent, accepted }, kind) =>
    `${(accepted[kind] ?? 0).toLocaleString('en')} of ${(sent[kind] ?? 0).toLocaleString('en')}`;
  table(
    ['mutation', ...results.map(({ name }) => name)],
    KINDS.map((kind) => [kind, ...results.map((result) => share(result, kind))]),
  );
}

function printTypes(results) {
  console.log('\nAccepted, by type.\n');
  for (const { name, note, types } of results) {
    const counts = Object.entries(types).map(([type, count]) => `${type} ${count}`);
    console.log(`- ${name}: ${counts.join(', ')}${note ? `; ${note}` : ''}`);
  }
}
