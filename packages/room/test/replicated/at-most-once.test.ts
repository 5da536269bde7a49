// The scenarios of docs/internals/AT-MOST-ONCE.md. Most need thousands of callers and exact clocks,
// so these tests pass messages between a real client and a real executor by hand.
import { describe, expect, test } from 'vitest';
import type { Member } from '../../src/replicated/base.ts';
import { findCaller, releaseOutcomes, trimCallers } from '../../src/replicated/protocol/callers.ts';
import { ActionClient } from '../../src/replicated/protocol/client/client.ts';
import type { BallotContext } from '../../src/replicated/protocol/coordinator/context.ts';
import { Executor } from '../../src/replicated/protocol/coordinator/executor.ts';
import { Staging } from '../../src/replicated/protocol/coordinator/staging.ts';
import { TimerStake } from '../../src/replicated/protocol/coordinator/timer-stake.ts';
import { type Definition, initialSnapshot } from '../../src/replicated/protocol/definition.ts';
import type { Environment, NewCopy } from '../../src/replicated/protocol/environment.ts';
import { callsOf, unpackCalls } from '../../src/replicated/protocol/log.ts';
import type { Message } from '../../src/replicated/protocol/messages.ts';
import type { Mode } from '../../src/replicated/protocol/modes/mode.ts';
import type { LoggedCall, Snapshot } from '../../src/replicated/protocol/snapshot.ts';

const HOUR_MS = 3_600_000;
const ANN = { id: 'ann', instance: 'ann', user: 'ann' };
const ONCE = ['milk'];
const TWICE = ['milk', 'milk'];

const definition = {
  name: 'list',
  initialValue: [],
  actions: {
    add: (list: string[], item: string) => list.push(item),
    buy(list: string[]) {
      if (list.includes('seat')) throw new Error('Taken');
      list.push('seat');
    },
  },
  overwrite: [],
  version: 1,
} as unknown as Definition;
const mode = { keepsLog: true, isLarge: () => false, logRetention: () => 'all' } as unknown as Mode;
const ignore = () => undefined;
const idleEnv = { members: [], now: () => 0, isDue: (time: number) => time <= 0, wakeAt: ignore };

const forkA = initialSnapshot(definition, '1/host', HOUR_MS);
const forkB = initialSnapshot(definition, '2/host', HOUR_MS);

describe('a remembered caller', () => {
  test('R7: a repeated message is ignored', () => {
    const sent = annCalls().sendTo(forkA);
    expect(step(step(forkA, { sent }), { sent }).value).toEqual(ONCE);
  });

  test('R7: a call does not overtake a lost one', () => {
    const ann = annCalls();
    const lost = ann.sendTo(forkA);
    ann.add('tea');
    const next = ann.sendTo(forkA);
    const waiting = step(forkA, { sent: next });
    expect(step(waiting, { sent: [...lost, ...next] }).value).toEqual(['milk', 'tea']);
  });

  test('R13: a second replay is ignored', () => {
    const replay = callsOf(step(forkA, { sent: annCalls().sendTo(forkA) }).log);
    expect(step(step(forkB, { replay }), { replay }).value).toEqual(ONCE);
  });

  test('R13: a queued call is dropped if a replay runs first', () => {
    const ann = annCalls();
    const replay = callsOf(step(forkA, { sent: ann.sendTo(forkA) }).log);
    expect(step(forkB, { sent: ann.sendTo(forkB), replay }).value).toEqual(ONCE);
  });

  test('R13: a call that has failed only uses up its id', () => {
    const failed = { id: 1, name: 'buy', from: ANN, time: forkA.time, error: 'Sold out' };
    const merged = step(forkB, { replay: [failed] });
    expect([merged.value, findCaller(merged, ANN.instance)?.id]).toEqual([[], 1]);
  });

  test('R8: a caller that was retired twice keeps its latest id', () => {
    const ann = annCalls();
    const retired = retireAnn(step(forkA, { sent: ann.sendTo(forkA) }));
    ann.add('tea');
    const sent = ann.sendTo(retired);
    expect(step(retireAnn(step(retired, { sent })), { sent }).value).toEqual(['milk', 'tea']);
  });
});

describe('a forgotten caller', () => {
  test('R8: a retransmission from before the horizon is dropped', () => {
    const sent = annCalls().sendTo(forkA);
    expect(step(forgetAnn(step(forkA, { sent })), { sent }).value).toEqual(ONCE);
  });

  test('R8: a client gives up a call that the horizon has passed', () => {
    const ann = annCalls();
    const next = { ...forgetAnn(step(forkA, { sent: ann.sendTo(forkA) })), ballot: '3/host' };
    expect(step(next, { sent: ann.sendTo(next) }).value).toEqual(ONCE);
    expect(ann.errors).toMatchObject([{ code: 'interrupted' }]);
  });

  test('R8: a client does not compare the indexes of different forks', () => {
    const ann = annCalls();
    const long = { ...forkA, index: 50_000 };
    const replay = callsOf(step(long, { sent: ann.sendTo(long) }).log);
    const merged = forgetAnn(step(forkB, { replay }));
    expect(step(merged, { sent: ann.sendTo(merged) }).value).toEqual(ONCE);
  });

  test('R8: a replay from before the horizon is dropped', () => {
    const ran = step(forkA, { sent: annCalls().sendTo(forkA) });
    expect(step(forgetAnn(ran), { replay: callsOf(ran.log) }).value).toEqual(ONCE);
  });

  test('R8: a resent call is dated by its first send', () => {
    const ann = annCalls();
    const first = step(forkA, { sent: ann.sendTo(forkA) });
    const later = hoursAhead(forkB, 1);
    const replay = callsOf(step(later, { sent: ann.sendTo(later) }).log);
    expect(step(forgetAnn(first), { replay }).value).toEqual(ONCE);
  });

  test('R8: the horizon covers a replay from a clock that is ahead', () => {
    const ahead = hoursAhead(forkA, 23);
    const replay = callsOf(step(ahead, { sent: annCalls().sendTo(ahead) }).log);
    expect(step(forgetAnn(step(forkB, { replay })), { replay }).value).toEqual(ONCE);
  });

  test('R38: a saved call is not dated by its preview', () => {
    const ann = annCalls();
    const replay = ann.save(forkA, forkA.time + HOUR_MS);
    const ran = step(forkA, { sent: ann.sendTo(forkA) });
    expect(step(forgetAnn(ran), { replay }).value).toEqual(ONCE);
  });

  test('R38: a client gives up an unsent call that a sibling may have replayed', () => {
    const ann = annCalls();
    const next = forgetAnn(step(forkA, { replay: ann.save(forkA, forkA.time) }));
    expect(step(next, { sent: ann.sendTo(next) }).value).toEqual(ONCE);
    expect(ann.errors).toMatchObject([{ code: 'interrupted' }]);
  });
});

describe('replays without an effect that are dated ahead', () => {
  const soldOut = { ...forkB, value: ['seat'] };
  const purchase = { id: 1, name: 'buy', from: ANN, time: forkB.time + 23 * HOUR_MS };

  /** Replays for more callers than have records, and adds others until the last is forgotten. */
  function flood(start: Snapshot, fields: Partial<LoggedCall> = {}): Snapshot {
    let snapshot = start;
    for (let batch = 0; batch < 5; batch += 1) {
      const replay = Array.from({ length: 100 }, (_, at) => {
        return { ...purchase, ...fields, from: { ...ANN, instance: `viewer ${batch}/${at}` } };
      });
      snapshot = step(snapshot, { replay });
    }

    const hasLast = (table: Snapshot) => findCaller(table, 'viewer 4/99') !== undefined;
    expect(hasLast(snapshot)).toBe(true);
    return addCallersWhile(snapshot, (table) => hasLast(table) && table.index < 20_000, start.time);
  }

  test.each([
    ['fail', {}],
    ['claim to have failed', { error: 'Refused' }],
  ])('R8a: do not shut out a later offline call if they %s', (_, fields) => {
    const replay = [{ id: 1, name: 'add', input: 'milk', from: ANN, time: forkB.time + HOUR_MS }];
    const later = hoursAhead(flood(soldOut, fields), 1);
    expect(step(later, { replay }).value).toEqual(['seat', 'milk']);
  });

  test("R8a: one does not bring its caller's later call back", () => {
    const later = { id: 2, name: 'add', input: 'milk', from: ANN, time: forkB.time };
    const replay = [{ ...purchase, error: 'Taken' }, later];
    expect(step(forgetAnn(step(forkB, { replay })), { replay }).value).toEqual(ONCE);
  });

  test('R8a: one that has failed does not succeed later', () => {
    const replay = [purchase];
    const freed = { ...flood(step(soldOut, { replay })), value: [] };
    expect(step(freed, { replay }).value).toEqual([]);
    expect(step(forgetAnn(freed), { replay }).value).toEqual([]);
  });
});

// These record where the guarantee ends. A fix should remove the duplicate from the expectation.
describe('a known gap', () => {
  test('a fork is more than a day ahead', () => {
    const ahead = hoursAhead(forkA, 25);
    const replay = callsOf(step(ahead, { sent: annCalls().sendTo(ahead) }).log);
    expect(step(forgetAnn(step(forkB, { replay })), { replay }).value).toEqual(TWICE);
  });

  test('the first send runs later than the second', () => {
    const ann = annCalls();
    const delayed = ann.sendTo(forkA);
    const ran = step(forkB, { sent: ann.sendTo(forkB) });
    const replay = callsOf(step(hoursAhead(forkA, 1), { sent: delayed }).log);
    expect(step(forgetAnn(ran), { replay }).value).toEqual(TWICE);
  });

  test('a restore turns the index back under a pending call', () => {
    const ann = annCalls();
    const lost = { ...forkA, index: 50_000 };
    const replay = callsOf(step(lost, { sent: ann.sendTo(lost) }).log);
    const restored = forgetAnn(step({ ...forkA, ballot: '3/host' }, { replay }));
    expect(step(restored, { sent: ann.sendTo(restored) }).value).toEqual(TWICE);
  });

  test('a forgotten caller returns with an earlier call', () => {
    const ann = annCalls({ isFinal: true });
    ann.add('tea');
    const replay = ann.save(forkA, forkA.time);
    const forgotten = forgetAnn(step(forkA, { replay }));
    const returned = step(forgotten, { sent: ann.sendTo(forgotten) });
    expect(step(returned, { replay }).value).toEqual(['tea', 'milk', 'tea']);
  });
});

/** A page that has called `add('milk')`, and has yet to send the call. */
function annCalls({ isFinal = false } = {}) {
  const outbox: Message<'calls'>[] = [];
  const errors: unknown[] = [];
  let saved: LoggedCall[] = [];
  const env = {
    ...idleEnv,
    self: ANN.instance,
    user: ANN.user,
    counters: { callId: 0 },
    send(_to: string, message: Message) {
      if (message.type === 'calls') outbox.push(message);
      return null;
    },
    save({ backlog }: NewCopy, onSaved?: () => void) {
      saved = unpackCalls(backlog);
      onSaved?.();
    },
    rollBack: ignore,
  };

  const client = new ActionClient(env as unknown as Environment, mode);
  const reject = (error: unknown) => errors.push(error);
  const waiter = {
    timeoutMs: Infinity,
    isExtensible: false,
    isFinal: false,
    resolve: ignore,
    reject,
  };
  client.submit({ name: 'add', input: 'milk' }, { ...waiter, isFinal });

  return {
    errors,
    add: (input: string) => client.submit({ name: 'add', input }, waiter),
    /** Shows the page a snapshot, and returns what it then sends. */
    sendTo(snapshot: Snapshot) {
      client.publish(snapshot);
      client.send('host');
      return outbox.splice(0);
    },
    /** Returns the waiting calls that a sibling would find in the page's copy. */
    save(snapshot: Snapshot, previewTime: number) {
      const run = { from: ANN, time: previewTime };
      client.saveWaiting(snapshot, new WeakMap(client.pendingCalls.map(({ call }) => [call, run])));
      return saved;
    },
  };
}

/** Runs one step of a coordinator that has received Ann's messages and someone else's replay. */
function step(head: Snapshot, inbox: { sent?: Message<'calls'>[]; replay?: LoggedCall[] }) {
  const context = {
    env: idleEnv,
    directory: { online: [], profileOf: () => ({}), hasDeparted: () => false },
    mode,
    ballot: head.ballot,
    definition: () => definition,
  } as unknown as BallotContext;
  const executor = new Executor(context, new Staging(context), new TimerStake());

  for (const message of inbox.sent ?? []) executor.enqueue(ANN as unknown as Member, message, head);
  if (inbox.replay) executor.onReplay('bob', inbox.replay);
  return executor.run({ ...head, step: head.step + 1 });
}

function hoursAhead(snapshot: Snapshot, hours: number): Snapshot {
  return { ...snapshot, time: snapshot.time + hours * HOUR_MS };
}

function retireAnn(snapshot: Snapshot): Snapshot {
  return addCallersWhile(snapshot, ({ callers }) =>
    callers.some(({ instance }) => instance === ANN.instance),
  );
}

function forgetAnn(snapshot: Snapshot): Snapshot {
  return addCallersWhile(snapshot, (table) => findCaller(table, ANN.instance) !== undefined);
}

function addCallersWhile(
  start: Snapshot,
  condition: (snapshot: Snapshot) => boolean,
  now?: number,
): Snapshot {
  let snapshot = releaseOutcomes(start, () => Infinity);
  let { index } = snapshot;
  while (condition(snapshot)) {
    const added = Array.from({ length: 128 }, () => {
      index += 1;
      return { instance: `page ${index}`, id: 1, index, time: start.time, outcomes: [] };
    });
    snapshot = trimCallers({ ...snapshot, index, callers: [...snapshot.callers, ...added] }, now);
  }
  return snapshot;
}
