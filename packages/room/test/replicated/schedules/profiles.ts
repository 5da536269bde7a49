import type { Fault } from './faults.ts';
import {
  briefSplit,
  busyMinority,
  chaos,
  deadSockets,
  endsWhileWaiting,
  frozenTab,
  idleOutages,
  interruptedMerges,
  lastHolder,
  longTail,
  loseLaptop,
  lostReplays,
  lulls,
  meetingInOutage,
  nights,
  oneAtATime,
  shrinkingVoters,
  unansweredNewcomer,
  uncommittedStep,
  unluckyCaller,
  wipedVoter,
} from './plays.ts';
import type { Profile, Trait } from './world.ts';

// A fault that is listed twice is twice as likely.
const DEPARTURES: Fault[] = ['crash', 'restart', 'leave', 'resign'];
const PROCESS: Fault[] = [
  ...DEPARTURES,
  'pause',
  'freeze',
  'wake',
  'wake',
  'revive',
  'revive',
  'join',
];
const NETWORK: Fault[] = ['split', 'split', 'cut', 'heal', 'heal', 'noise'];
const RESTARTS: Fault[] = ['restart', 'pause', 'wake', 'wake', 'restartAll'];
const UPGRADES: Fault[] = [...PROCESS, 'restart', 'upgrade', 'upgrade'];

const PAGES: Fault[] = [
  ...DEPARTURES,
  'reload',
  'vanish',
  'kill',
  'restartAll',
  'pause',
  'freeze',
  'wake',
  'revive',
  'sibling',
  'join',
];
const PARTITIONS: Fault[] = ['split', 'split', 'shatter', 'heal', 'heal'];
const CONGESTION: Fault[] = ['congest', 'congest', 'congest', 'reconnect'];

const tabs = {
  mode: 'tabs',
  size: [2, 4],
  play: chaos([...PROCESS, 'pause', 'restartAll', 'disk'], [100, 3000, 8000]),
} as const;
const quorum = {
  mode: 'quorum',
  size: [3, 5],
  play: chaos(
    [...PROCESS, ...NETWORK, 'restartAll', 'voters', 'voters', 'wipe'],
    [300, 6000, 14_000],
  ),
} as const;
const devices = {
  mode: 'devices',
  size: [2, 5],
  play: oneAtATime([...DEPARTURES, 'crash']),
} as const;
const forking = {
  ...devices,
  traits: ['forking'],
  play: chaos([...PROCESS, ...NETWORK, 'split', 'away', 'vanish'], [300, 6000, 30_000]),
} as const;
const room = { mode: 'devices', size: [2, 3], traits: ['forking'] } as const;
const OUTAGES: Fault[] = ['deploy', 'deploy', 'outage', 'outage', 'revive', 'star'];
const served = {
  ...room,
  traits: ['forking', 'server'],
  play: chaos([...PAGES, ...PARTITIONS, ...OUTAGES, 'cut', 'noise'], [300, 8000, 25_000], 10),
} as const;
const outages = {
  ...served,
  play: chaos([...OUTAGES, ...PARTITIONS, 'isolate', 'reload'], [20_000], 10),
};
const disks = {
  ...served,
  play: chaos(['disk', 'disk', 'deploy', 'deploy', 'reload'], [100, 8000]),
};
const quiet = { ...served, play: lulls([...PAGES, ...PARTITIONS, ...OUTAGES, 'cut', 'reconnect']) };
const withNames = (profile: Profile, ...traits: Trait[]): Profile => ({
  ...profile,
  traits: [...served.traits, 'named', ...traits],
});

export const PROFILES = {
  tabs: { ...tabs, size: [1, 4] },
  'tabs-lying': {
    ...tabs,
    traits: ['lying', 'selective'],
    play: chaos([...RESTARTS, 'disk'], [3000]),
  },
  'tabs-lazy': { ...tabs, traits: ['lazy', 'impatient'] },
  'tabs-bursts': { ...tabs, traits: ['bursts', 'impatient'] },
  'tabs-versions': { ...tabs, traits: ['versions'], play: chaos(UPGRADES, [100, 5000]) },

  quorum,
  'quorum-disks': { ...quorum, play: chaos([...RESTARTS, 'disk', 'disk', 'voters'], [5000]) },
  'quorum-voters': {
    ...quorum,
    size: [4, 5],
    play: chaos(['voters', 'voters', 'voters', 'restart', 'isolate', 'heal'], [100, 8000]),
  },
  'quorum-wipe': { ...quorum, size: [3, 3], play: wipedVoter },
  'quorum-lying': {
    ...quorum,
    size: [3, 4],
    traits: ['lying', 'selective'],
    play: chaos([...RESTARTS, 'wake'], [5000]),
  },
  'quorum-tail': {
    ...quorum,
    size: [3, 3],
    traits: ['lying', 'selective', 'idle'],
    play: longTail,
  },
  'quorum-shrink': { ...quorum, traits: ['lying', 'selective', 'idle'], play: shrinkingVoters },
  'quorum-unlucky': { ...quorum, size: [5, 5], traits: ['selective', 'idle'], play: unluckyCaller },
  'quorum-impatient': {
    ...quorum,
    traits: ['selective', 'impatient'],
    play: chaos(PROCESS, [5000]),
  },
  'quorum-slow': {
    ...quorum,
    size: [3, 4],
    traits: ['slow'],
    play: chaos([...PROCESS, ...NETWORK, ...CONGESTION, 'voters'], [300, 6000], 10),
  },
  'quorum-bursts': {
    ...quorum,
    traits: ['bursts'],
    play: chaos([...PROCESS, ...NETWORK], [300, 3000]),
  },
  'quorum-lazy': { ...quorum, traits: ['lazy'], play: chaos(PROCESS, [300, 8000]) },
  'quorum-versions': { ...quorum, traits: ['versions'], play: chaos(UPGRADES, [300, 8000]) },

  devices,
  'devices-away': { ...devices, play: oneAtATime(['vanish', 'vanish', 'away', 'restart']) },
  'devices-slow': { ...devices, size: [2, 3], traits: ['slow'] },
  'devices-lazy': { ...devices, traits: ['lazy'] },
  'devices-versions': {
    ...devices,
    traits: ['versions'],
    play: oneAtATime([...DEPARTURES, 'upgrade']),
  },
  'devices-newcomer': {
    ...devices,
    size: [1, 3],
    traits: ['selective', 'idle'],
    play: unansweredNewcomer,
  },
  'devices-halves': { ...devices, size: [4, 4], play: briefSplit },
  'devices-minority': { ...devices, size: [3, 5], play: busyMinority({}) },
  'devices-leaderless': {
    ...devices,
    size: [3, 5],
    play: busyMinority({ isMajorityLeaderless: true }),
  },
  'devices-flapping': { ...devices, size: [3, 5], play: busyMinority({ flaps: 4 }) },
  'devices-uncommitted': { ...devices, size: [3, 5], traits: ['idle'], play: uncommittedStep },
  'devices-laptop': {
    ...devices,
    size: [5, 5],
    devices: ['laptop', 'laptop', 'phone', 'laptop', 'other phone'],
    play: loseLaptop,
  },
  'devices-chaos': forking,
  'devices-selective': { ...forking, traits: ['forking', 'selective', 'impatient'] },
  'devices-mixed': {
    ...forking,
    devices: ['a', 'a', 'b', 'c'],
    traits: ['forking', 'lazy', 'versions'],
  },

  'rooms-pages': {
    ...room,
    size: [1, 3],
    play: chaos([...PAGES, ...PARTITIONS], [300, 8000, 25_000], 10),
  },
  'rooms-one-way': {
    ...room,
    size: [2, 4],
    play: chaos(
      ['deafen', 'deafen', 'cut', 'heal', 'heal', 'resign', 'reload', 'vanish', 'sibling'],
      [3000, 15_000, 35_000],
      6,
    ),
  },
  'rooms-waiting': { ...room, traits: ['forking', 'renaming'], play: endsWhileWaiting },
  'rooms-renames': {
    ...room,
    traits: ['forking', 'renaming', 'impatient'],
    play: chaos([...PAGES, ...PARTITIONS, 'isolate', 'deafen'], [2000, 5000], 12),
  },
  'rooms-bursts': {
    ...room,
    traits: ['forking', 'bursts'],
    play: chaos([...PAGES, ...PARTITIONS], [300, 8000], 8),
  },
  'rooms-nights': { ...room, size: [1, 3], play: nights },
  'rooms-frozen': { ...room, size: [1, 3], play: frozenTab },
  'rooms-merges': { ...room, size: [3, 4], play: interruptedMerges },
  'rooms-backlogs': { ...room, traits: ['forking', 'selective'], play: lostReplays },
  'rooms-forget': {
    ...room,
    play: chaos(
      ['forget', 'forget', 'forget', 'reload', 'sibling', ...PARTITIONS],
      [300, 10_000],
      8,
    ),
  },
  'rooms-slow': {
    ...room,
    traits: ['forking', 'chunked', 'slow'],
    play: chaos([...PAGES, ...PARTITIONS, ...CONGESTION, 'noise'], [300, 8000, 25_000], 8),
  },
  'rooms-newcomer': { ...room, size: [3, 3], traits: ['forking', 'chunked'], play: lastHolder },
  'rooms-unfetched': {
    ...room,
    size: [3, 3],
    traits: ['forking', 'chunked', 'lossy'],
    play: lastHolder,
  },
  'rooms-overflow': {
    ...room,
    traits: ['forking', 'chunked', 'short-log', 'lossy'],
    play: interruptedMerges,
  },

  server: served,
  'server-outages': outages,
  'server-meeting': { ...served, traits: ['forking', 'server', 'idle'], play: meetingInOutage },
  'server-waiting': {
    ...served,
    traits: ['forking', 'server', 'renaming'],
    play: endsWhileWaiting,
  },
  'server-lulls': quiet,
  'server-idle': { ...served, traits: ['forking', 'server', 'idle'], play: idleOutages },
  'server-bursts': { ...served, traits: ['forking', 'server', 'bursts'] },
  'server-disks': disks,
  'server-selective': { ...served, traits: ['forking', 'server', 'selective', 'impatient'] },
  'server-slow': { ...served, traits: ['forking', 'server', 'chunked', 'slow'] },
  'server-versions': { ...served, traits: ['forking', 'server', 'versions'] },

  named: withNames(served),
  'named-outages': withNames(outages),
  'named-waiting': withNames({ ...served, play: endsWhileWaiting }, 'renaming'),
  'named-lulls': withNames(quiet),
  'named-dead-sockets': withNames({ ...served, play: deadSockets }),
  'named-idle': withNames({ ...served, play: idleOutages }, 'idle'),
  'named-disks': withNames(disks),
  'named-selective': withNames(served, 'selective', 'impatient'),
  'named-slow': withNames(served, 'chunked', 'slow'),
  'named-versions': withNames(served, 'versions'),
} satisfies Record<string, Profile>;

export type ProfileName = keyof typeof PROFILES;
export const PROFILE_NAMES = Object.keys(PROFILES) as ProfileName[];
