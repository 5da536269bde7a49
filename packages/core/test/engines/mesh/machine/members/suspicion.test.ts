import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import {
  type LeaderFacts,
  leaderWaitMs,
  leaseMs,
  suspicionWindow,
} from '../../../../../src/engines/mesh/machine/members/suspicion.ts';
import { decode, encode } from '../../../../../src/engines/mesh/machine/wire/message.ts';
import { DEFAULTS } from '../../../../../src/engines/mesh/options.ts';
import { deliver, hello, paired, record } from '../bench.ts';
import { linkedTrio } from '../machine-network.ts';

const ALONE: LeaderFacts = {
  isLost: false,
  isPaused: false,
  mayBeRefused: false,
  isIsolated: false,
  mayBePaused: false,
  witnessCount: 0,
  confirmationCount: 0,
};
const CONFIRMED = { ...ALONE, witnessCount: 3, confirmationCount: 3 };
const CONFIRMED_BY_ONE = { ...ALONE, witnessCount: 1, confirmationCount: 1 };
const LOST = { ...ALONE, isLost: true };
const REFUSED = { ...LOST, mayBeRefused: true };

// Each row lists the facts behind the times that the guide prints in it, from left to right.
it.each<[string, LeaderFacts[]]>([
  ['Is killed', [LOST, REFUSED]],
  ['Is a page that hangs in Chromium', [{ ...ALONE, isPaused: true }]],
  [
    'Hangs or vanishes, and most members are left',
    [{ ...CONFIRMED, mayBePaused: true }, CONFIRMED, CONFIRMED],
  ],
  [
    'Vanishes with half of the members or more, and at least two are left',
    [CONFIRMED_BY_ONE, { ...CONFIRMED_BY_ONE, isIsolated: true }, CONFIRMED_BY_ONE],
  ],
  [
    'Hangs or vanishes, and one member is left',
    [{ ...ALONE, mayBePaused: true }, ALONE, { ...ALONE, isIsolated: true }, ALONE],
  ],
])('M10, M16, M17: a failover takes as long as the guide says for "%s"', (title, cases) => {
  const guide = readFileSync(
    new URL('../../../../../../../docs/guide/failover.md', import.meta.url),
    'utf8',
  );
  const row = guide.split('\n').find((line) => line.startsWith(`| ${title} |`)) ?? '';
  const printedMs = Array.from(
    row.matchAll(/([\d.]+) s\b/g),
    ([, seconds]) => 1000 * Number(seconds),
  );

  // The printed times include how long it typically takes to suspect the leader.
  const failoverMs = (facts: LeaderFacts) => {
    const waitMs = leaderWaitMs(facts, DEFAULTS.detection);
    if (facts.isLost) return 1500 + waitMs;
    return Math.max(2000 + waitMs, Math.ceil(leaseMs(DEFAULTS.detection) / 100) * 100);
  };
  expect(cases.map(failoverMs)).toEqual(printedMs);
});

it('M17f: a raised minimum applies to a refused connection, but not to a report', () => {
  const detection = { ...DEFAULTS.detection, minLeaderSuspicionMs: 6000 };
  expect([REFUSED, LOST].map((facts) => leaderWaitMs(facts, detection))).toEqual([6000, 0]);
});

// memberlist, suspicion_test.go: confirmations, expected, elapsed, min, max -> remaining (s).
it.each([
  [0, 3, 0, 2, 30, 30],
  [1, 3, 2, 2, 30, 14],
  [2, 3, 3, 2, 30, 4.81],
  [3, 3, 4, 2, 30, -2],
  [4, 3, 5, 2, 30, -3],
  [5, 3, 10, 2, 30, -8],
])(
  'M16: %d of %d confirmations after %d s of %d to %d s leave %d s',
  (n, k, elapsed, min, max, rest) => {
    const remaining = suspicionWindow(n, k, min * 1000, max * 1000) - elapsed * 1000;
    expect(Math.floor(remaining)).toBe(rest * 1000);
  },
);

it.each([
  [0, 2000],
  [1, 1250],
  // The published table rounds to 810 and allows 25 ms; the formula gives 811.27.
  [2, 811],
  [3, 500],
])('M16: %d confirmations of 3 shrink 2000 ms to %d ms, not below 500 ms', (n, total) => {
  expect(suspicionWindow(n, 3, 500, 2000)).toBe(total);
});

it.each([
  { target: 'healthy', hasClosed: false, accused: [] },
  { target: 'disconnected', hasClosed: true, accused: ['far'] },
])('M16: a relay that cannot reach a $target member accuses $accused', ({ hasClosed, accused }) => {
  const machine = paired();
  const far = record({ id: 'far', instance: 'far-1', startedAt: 3000 });
  machine.input(200, (it) => it.linkUp('far'));
  deliver(machine, 'far', hello({ self: far }), 210);
  machine.input(220, (it) => it.linkDown('far', hasClosed ? 'closed' : 'failed'));
  machine.drain();

  const route = { origin: 'you-1', target: 'far-1', sequence: 1, hops: 0 };
  const payload = encode({ type: 'records', records: [record()] });
  deliver(machine, 'link', { type: 'relay', ...route, payload }, 230);

  const records = machine
    .drain()
    .flatMap((effect) => (effect.type === 'send' ? decode(effect.bytes) : []))
    .flatMap((message) => (message.type === 'records' ? message.records : []));
  expect(records.filter(({ status }) => status === 'dead').map(({ id }) => id)).toEqual(accused);
});

it('M6, M16: an accusation that the leader has answered confirms no later suspicion', () => {
  const network = linkedTrio();

  // In turn, each follower hears nothing from or about the leader, and accuses it to the other.
  for (const instance of ['c-1', 'b-1']) {
    const follower = network.at(instance);
    const receive = follower.receive.bind(follower);
    follower.receive = (from, bytes) => {
      const isNews = ['relay', 'records'].includes(decode(bytes).type);
      if (from !== 'a-1' && !isNews) receive(from, bytes);
    };
    network.run(10_000);
    expect(follower.leader).toMatchObject({ id: 'a', status: 'suspect' });

    follower.receive = receive;
    network.run(5000);
  }
});
