import type { Edit } from '../../../../../test-support/source-edits.ts';
import { type Build, buildReplicated } from './build.ts';
import type { ProfileName } from './profiles.ts';
import { runSchedule } from './run-schedule.ts';

/** The protocol without one of its rules. */
export interface Mutant {
  readonly name: string;
  readonly profile: ProfileName;
  /** Where the search starts. It is quickest if this seed catches the mutant. */
  readonly seed: number;
  readonly edits: readonly Edit[];
}

/** Finds the first of `seeds` whose schedule the mutant fails and the original passes. */
export async function findCounterexample(
  { profile, edits }: Mutant,
  original: Build,
  seeds: Iterable<number>,
): Promise<{ seed: number; violation: string } | null> {
  const mutated = await buildReplicated(edits);
  for (const seed of seeds) {
    const [violation] = (await runSchedule(mutated, profile, seed)).history.violations;
    // An edit that merely crashes says nothing about the checker.
    if (!violation || violation.startsWith('exception')) continue;
    const control = await runSchedule(original, profile, seed);
    if (control.history.violations.length === 0) return { seed, violation };
  }
  return null;
}

const REPLICA = 'protocol/replica.ts';
const INHERITANCE = 'protocol/inheritance.ts';
const ACCEPTOR = 'protocol/acceptor.ts';
const STORAGE = 'runtime/storage.ts';
const DURABLE = 'protocol/modes/durable.ts';
const DEVICES = 'protocol/modes/devices.ts';
const FORKS = 'protocol/modes/forks.ts';
const SERVER = 'protocol/modes/server.ts';
const PROPOSER = 'protocol/coordinator/proposer.ts';
const RECOVERY = 'protocol/coordinator/recovery.ts';
const EXECUTOR = 'protocol/coordinator/executor.ts';
const BACKLOG = 'protocol/client/backlog.ts';
const LOSSES = 'protocol/client/losses.ts';
const CLIENT = 'protocol/client/client.ts';
const CALLERS = 'protocol/callers.ts';
const DRIVER = 'runtime/driver.ts';
const HISTORY = 'protocol/history.ts';

export const MUTANTS: readonly Mutant[] = [
  {
    name: 'R1: a term has only one ballot',
    profile: 'devices-minority',
    seed: 1,
    edits: [['protocol/coordinator/ballots.ts', ' || this.#coordinator.end', '']],
  },
  {
    name: 'R2: promises do not bind',
    profile: 'quorum-lying',
    seed: 8,
    edits: [[ACCEPTOR, 'compareBallots(ballot, state.promised) < 0', 'false']],
  },
  {
    name: 'R2: promises do not bind among tabs',
    profile: 'tabs-lying',
    seed: 11,
    edits: [[ACCEPTOR, 'compareBallots(ballot, state.promised) < 0', 'false']],
  },
  {
    name: 'R2: a replica answers before it has stored',
    profile: 'tabs-lying',
    seed: 1,
    edits: [
      [
        STORAGE,
        'if (this.#state !== before)',
        'this.#options.onStored(request, this.#state); if (this.#state !== before)',
      ],
    ],
  },
  {
    name: 'R2: promises are not stored',
    profile: 'tabs-lying',
    seed: 3,
    edits: [[STORAGE, 'this.#state !== before', 'this.#state.history !== before.history']],
  },
  {
    name: 'R3: the first snapshot is recovered',
    profile: 'quorum-tail',
    seed: 2,
    edits: [[DURABLE, 'newestHeader(reports)', 'reports[0]?.header ?? newestHeader(reports)']],
  },
  {
    name: 'R3: recovery needs no quorum',
    profile: 'quorum-lying',
    seed: 1,
    edits: [[DURABLE, 'isQuorum(header.voters, votes)', 'true']],
  },
  {
    name: 'R3: the longest history beats the newest ballot',
    profile: 'quorum-tail',
    seed: 1,
    edits: [
      [
        'protocol/modes/mode.ts',
        'compareStamps(stampOf(header), stampOf(newest))',
        '(stampOf(header).step - stampOf(newest).step || compareStamps(stampOf(header), stampOf(newest)))',
      ],
    ],
  },
  {
    name: 'R3: a recovered snapshot counts as committed',
    profile: 'quorum-lying',
    seed: 8,
    edits: [
      [
        PROPOSER,
        'this.#history = history;',
        'this.#history = history; this.committed = history.head.step;',
      ],
    ],
  },
  {
    name: 'R4: a commit needs no quorum',
    profile: 'quorum-shrink',
    seed: 1,
    edits: [[PROPOSER, 'isQuorum(this.head.voters, votesOf(holders))', 'holders.length > 0']],
  },
  {
    name: 'R4: a step is visible before its commit',
    profile: 'quorum',
    seed: 6,
    edits: [[REPLICA, ' && each.step <= committed', '']],
  },
  {
    name: 'R5: a delta applies to any base',
    profile: 'quorum-impatient',
    seed: 2,
    edits: [[HISTORY, ' && isSameStamp(delta.base, result.head)', '']],
  },
  {
    name: 'R5: a delta names only a step',
    profile: 'quorum-lying',
    seed: 1,
    edits: [
      [HISTORY, 'isSameStamp(delta.base, result.head)', 'delta.base.step === result.head.step'],
      [HISTORY, 'isSameStamp(delta.base, base)', 'delta.base.step === base.step'],
    ],
  },
  {
    name: 'R6: voters change in one step',
    profile: 'quorum-shrink',
    seed: 1,
    edits: [[PROPOSER, '[current, desired]', '[desired]']],
  },
  {
    name: 'R6: a wiped voter keeps its identity',
    profile: 'quorum-wipe',
    seed: 7,
    edits: [['runtime/acceptor-storage.ts', 'SERVER_ID : `', 'SERVER_ID : node.id ?? `']],
  },
  {
    name: 'R6: recovery counts the voters of the election',
    profile: 'quorum-lying',
    seed: 1,
    edits: [
      [
        DURABLE,
        'isQuorum(header.voters, votes) ? { header } : null',
        'isQuorum(header.voters, votes) ? { header } : founders && { header, forkVoters: founders }',
      ],
    ],
  },
  {
    name: 'R7: the caller table is lost in a failover',
    profile: 'tabs',
    seed: 4,
    edits: [[RECOVERY, '...found, ...fork,', '...found, ...fork, callers: [],']],
  },
  {
    name: 'R7: a call can overtake a lost one',
    profile: 'quorum-unlucky',
    seed: 1,
    edits: [[EXECUTOR, 'message.previousId > lastId', 'false']],
  },
  {
    name: 'R7: a repeated call runs again',
    profile: 'quorum',
    seed: 1,
    edits: [
      [EXECUTOR, 'if (call.id <= lastId)', 'if (false)'],
      [EXECUTOR, 'record && next.call.id <= record.id', 'false'],
    ],
  },
  {
    name: 'R8: evictions leave no horizon',
    profile: 'quorum-unlucky',
    seed: 2,
    edits: [[CALLERS, 'Math.max(table.horizon, oldest.index)', '0']],
  },
  {
    name: 'R9: an action that throws keeps its changes',
    profile: 'tabs',
    seed: 1,
    edits: [
      [
        'protocol/actions.ts',
        'const action = findAction(definition, invocation.name);',
        'const action = (...args) => { try { return findAction(definition, invocation.name)(...args); } catch { return { index: 1e9 }; } };',
      ],
    ],
  },
  {
    name: 'R10: timers are lost in a failover',
    profile: 'tabs',
    seed: 1,
    edits: [[RECOVERY, '...found, ...fork,', '...found, ...fork, timers: [],']],
  },
  {
    name: 'R10: each coordinator uses its own clock',
    profile: 'devices',
    seed: 2,
    edits: [[PROPOSER, 'env.now() + this.#clockOffset', 'env.wallNow()']],
  },
  {
    name: 'R11: a coordinator never forks',
    profile: 'devices',
    seed: 2,
    edits: [[DEVICES, 'if (mustWait)', 'if (mustWait || winner)']],
  },
  {
    name: 'R11: a minority forks without waiting',
    profile: 'devices',
    seed: 8,
    edits: [['protocol/modes/host-watch.ts', 'uptime + this.outageMs', 'uptime']],
  },
  {
    name: 'R11: a newcomer does not wait for the state',
    profile: 'devices-newcomer',
    seed: 1,
    edits: [
      [
        DEVICES,
        'if (isAnswerExpected &&',
        'if ((winner || !reported.length) && isAnswerExpected &&',
      ],
    ],
  },
  {
    name: 'R12: the newest fork wins',
    profile: 'devices-minority',
    seed: 3,
    edits: [[FORKS, 'a.stake - b.stake ||', 'compareStamps(a, b) ||']],
  },
  {
    name: 'R12: a call counts once, however many devices voted on it',
    profile: 'devices-minority',
    seed: 1,
    edits: [[FORKS, 'isReplay ? 1 : domainsOf(voters).size', '1']],
  },
  {
    name: "R12: a cut-off leader's last step counts for every voter",
    profile: 'devices-uncommitted',
    seed: 1,
    edits: [[RECOVERY, 'isCommitted || !previous ?', 'true ?']],
  },
  {
    name: 'R24: a room stays provisional after its devices return',
    profile: 'rooms-nights',
    seed: 1,
    edits: [[FORKS, 'voting.size > missing.length', 'false']],
  },
  {
    name: 'R12: a fork that answers late is overwritten',
    profile: 'devices-leaderless',
    seed: 1,
    edits: [
      [
        'protocol/coordinator/coordinator.ts',
        'this.#context.mode.isContender(report, phase.head)',
        'false',
      ],
    ],
  },
  {
    name: 'R12: a merge does not wait for known members',
    profile: 'devices-leaderless',
    seed: 2,
    edits: [[DEVICES, 'if (isAnswerExpected &&', 'if (!winner && isAnswerExpected &&']],
  },
  {
    name: 'R13: a losing fork is not replayed',
    profile: 'rooms-merges',
    seed: 1,
    edits: [[CLIENT, 'this.#copied && isNewBallot', 'false']],
  },
  {
    name: 'R13: only its author replays a call',
    profile: 'rooms-newcomer',
    seed: 1,
    edits: [
      [
        BACKLOG,
        '({ log }) => callsOf(log)',
        '({ log }) => callsOf(log).filter(({ from }) => from.user === this.#env.user)',
      ],
    ],
  },
  {
    name: 'R13: a new call overtakes the backlog',
    profile: 'rooms-backlogs',
    seed: 1,
    edits: [
      [
        CLIENT,
        'this.#sendBacklog(published.ballot);\n      return;',
        'this.#sendBacklog(published.ballot);',
      ],
    ],
  },
  {
    name: 'R13: a call is replayed once for each holder',
    profile: 'rooms-merges',
    seed: 7,
    edits: [
      [EXECUTOR, 'containsCall(snapshot, call) !== false', 'containsCall(snapshot, call) === null'],
    ],
  },
  {
    name: 'R13: a forgotten caller is replayed',
    profile: 'rooms-merges',
    seed: 6,
    edits: [[CALLERS, 'time) ? 0 : null', 'time) ? 0 : 0']],
  },
  {
    name: 'R8: a retired caller is forgotten',
    profile: 'rooms-merges',
    seed: 4,
    edits: [[CALLERS, 'indexOf(each).has(instance)', 'false']],
  },
  {
    name: 'R13: a call that has failed runs again',
    profile: 'rooms-merges',
    seed: 1,
    edits: [
      ['protocol/actions.ts', 'call.error !== undefined', 'false'],
      ['protocol/coordinator/records.ts', 'else if (input', 'if (input'],
    ],
  },
  {
    name: 'R23: rejections are not reported',
    profile: 'rooms-merges',
    seed: 1,
    edits: [[CLIENT, 'this.#env.rollBack(', 'if (isTruncated) this.#env.rollBack(']],
  },
  {
    name: 'R23: every replay is reported',
    profile: 'rooms-merges',
    seed: 1,
    edits: [[BACKLOG, 'keyOf(call, !hasFailed(call))', 'keyOf(call, hasFailed(call))']],
  },
  {
    name: 'R23: every user is told of a rejection',
    profile: 'rooms-merges',
    seed: 8,
    edits: [[BACKLOG, 'from.user === user', 'true']],
  },
  {
    name: 'R23: a short log loses calls silently',
    profile: 'rooms-overflow',
    seed: 3,
    edits: [[BACKLOG, '      hasGap ||\n', '']],
  },
  {
    name: 'R23: every merge is reported as truncated',
    profile: 'rooms-merges',
    seed: 1,
    edits: [[LOSSES, 'reached.set(instance, call.id)', 'void 0']],
  },
  {
    name: 'R13: a newcomer does not fetch the log',
    profile: 'rooms-newcomer',
    seed: 3,
    edits: [[REPLICA, 'this.#logFetcher.poll(current, this.#directory.replicas);', '']],
  },
  {
    name: 'R14: old code runs a newer state',
    profile: 'tabs-versions',
    seed: 4,
    edits: [[RECOVERY, 'header.version > definition.version', 'false']],
  },
  {
    name: 'R14: new code sees an older state',
    profile: 'quorum-versions',
    seed: 4,
    edits: [
      [REPLICA, 'snapshot.version < this.#definition.version', 'false'],
      ['replicated.ts', 'published.version >= this.#initial.version', 'published.version >= 0'],
    ],
  },
  {
    name: 'R15: a tab ignores the entries of other tabs',
    profile: 'tabs-lying',
    seed: 3,
    edits: [[STORAGE, 'entries.length > 1', 'false']],
  },
  {
    name: 'R16: every tab has a vote',
    profile: 'devices-laptop',
    seed: 1,
    edits: [[DEVICES, '[instance, this.#deviceOf(instance)]', '[instance, instance]']],
  },
  {
    name: 'R17: only the leader coordinates',
    profile: 'tabs-lazy',
    seed: 3,
    edits: [['protocol/directory.ts', 'isAvailable &&', 'false &&']],
  },
  {
    name: 'R20: a failed journal keeps its vote',
    profile: 'quorum-disks',
    seed: 7,
    edits: [[STORAGE, '...this.#state, voter: null', '...this.#state']],
  },
  {
    name: 'R21: a page ignores the copies on its device',
    profile: 'rooms-nights',
    seed: 1,
    edits: [[INHERITANCE, 'if (!best) return', 'if (best || !best) return']],
  },
  {
    name: 'R21: a call resolves before it is saved',
    profile: 'rooms-nights',
    seed: 3,
    edits: [
      [
        DRIVER,
        'void Promise.resolve(this.#savedCopies?.save(copy, order)).then(',
        'void this.#savedCopies?.save(copy, order); void Promise.resolve().then(',
      ],
    ],
  },
  {
    name: 'R21: the backlog is not saved',
    profile: 'rooms-backlogs',
    seed: 1,
    edits: [[CLIENT, 'appendTo(chunks)', 'appendTo([])']],
  },
  {
    name: 'R21: only the strongest copy is inherited',
    profile: 'rooms-frozen',
    seed: 4,
    edits: [[INHERITANCE, 'for (const copy of ranked)', 'for (const copy of [best])']],
  },
  {
    name: 'R21: a running page ignores a tab that has stopped',
    profile: 'rooms-frozen',
    seed: 17,
    edits: [
      [DRIVER, 'if (this.#isStarted)', 'if (false)'],
      ['runtime/copies/copies.ts', 'this.#offerStrangers(journal);', ''],
    ],
  },
  {
    name: 'R22: the preview lacks the backlog',
    profile: 'rooms-merges',
    seed: 1,
    edits: [[REPLICA, 'current ? backlog : null', 'null']],
  },
  {
    name: 'R22: the preview lacks pending calls',
    profile: 'tabs',
    seed: 1,
    edits: [['protocol/client/preview.ts', 'id > replayedId', 'false']],
  },
  {
    name: 'D20: the server adopts a history with a higher stake',
    profile: 'server-outages',
    seed: 5,
    edits: [
      [SERVER, 'head?.stake === 0', 'true'],
      [SERVER, 'return head.stake === 0 &&', 'return (header?.stake ?? 0) > head.stake &&'],
    ],
  },
  {
    name: 'D20: the server confirms what it could not save',
    profile: 'server-disks',
    seed: 4,
    edits: [[STORAGE, '{ ...this.#state, voter: null }', 'this.#state']],
  },
  {
    name: 'D20a: a majority of devices is connected without the server',
    profile: 'server-outages',
    seed: 1,
    edits: [[SERVER, 'this.env.expectsServer || super.isProvisional', 'super.isProvisional']],
  },
  {
    name: 'D20b: offline work outweighs a confirmed call during an outage',
    profile: 'server-meeting',
    seed: 1,
    edits: [[SERVER, 'order || compareStakes', 'compareStakes']],
  },
  {
    name: 'D22c: an idle page is connected as soon as it hears its server again',
    profile: 'named-idle',
    seed: 2,
    edits: [[REPLICA, 'current.ballot === this.#acceptor.promised &&', '']],
  },
  {
    name: 'R38: waiting calls are not saved',
    profile: 'rooms-waiting',
    seed: 1,
    edits: [[CLIENT, 'this.#waiting.appendTo(chunks)', 'chunks']],
  },
  {
    name: 'R38a: a saved call gets no conflict check',
    profile: 'server-waiting',
    seed: 1,
    edits: [
      [
        'protocol/actions.ts',
        'if (!execution.fingerprint ||',
        'if (call.isWaiting || !execution.fingerprint ||',
      ],
    ],
  },
];
