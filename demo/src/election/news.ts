// Says what has happened, from the jobs, writes and leaders that the page has observed.
import { explain } from '../view/explain.ts';
import type { Cluster, Incident } from './cluster.ts';
import type { Row } from './log.ts';
import type { Span } from './timeline.ts';

export interface News {
  readonly sentence: string;
  /** What the members are waiting for, or what to try next. */
  readonly detail: string;
  /** Set during a wait, to the time at which it began. */
  readonly waitingSince?: number;
}

export function newsOf(cluster: Cluster): News {
  const { problem, incident } = cluster;
  // A split needs no new connections, and the page learns that a problem is over only when it heals.
  if (problem && !cluster.isSplit) return problemNews(problem);
  if (cluster.isStarved) return starvedNews(cluster);

  if (incident?.kind === 'crash') return crashNews(cluster, incident);
  if (incident?.kind === 'pause') return pauseNews(cluster, incident);
  if (incident?.endedAt) return healNews(cluster, incident, incident.endedAt);
  if (incident) return splitNews(cluster, incident);
  if (cluster.hasStarted) return plainNews(cluster);

  return {
    sentence: 'Five members are connecting over WebRTC.',
    detail: 'Waiting for them to elect a leader',
    waitingSince: cluster.createdAt,
  };
}

function problemNews(problem: unknown): News {
  const isBlocked = Object(problem).code === 'peer-unreachable';
  return {
    sentence: isBlocked
      ? 'The members cannot connect yet, so this browser or network may block WebRTC.'
      : explain(problem),
    detail: 'The members need WebRTC and the demo’s signaling server to reach each other.',
  };
}

function starvedNews({ hasStarted }: Cluster): News {
  const need = hasStarted ? 'A quorum needs 3 of the 5' : 'A new quorum needs all 5';
  return {
    sentence: 'The members cannot elect a leader, so nobody runs the job.',
    detail: `${need} members to answer in time. This device may be too busy.`,
  };
}

/** For whatever the visitor's last fault does not explain. */
function plainNews({ timeline: { jobs }, log }: Cluster): News {
  const [job] = jobs;
  if (!job) return { sentence: 'Nobody runs the job.', detail: 'An election is under way.' };
  if (jobs.length > 1) {
    return { ...splitBrainNews(jobs), detail: 'All but one will stop when they hear each other.' };
  }

  const next = log.fence ? 'pausing the leader' : 'splitting the network';
  return {
    sentence: `${job.member} is the leader in epoch ${job.epoch}, so only ${job.member} runs the job.`,
    detail: `The epoch numbers each leader’s turn. Try ${next}.`,
  };
}

function crashNews(cluster: Cluster, incident: Incident): News {
  const { victim, successor, at, endedAt } = incident;
  if (cluster.timeline.jobs.length > 1) return plainNews(cluster);
  if (!successor && !endedAt) {
    return {
      sentence: `${victim.name} crashed, so nobody runs the job.`,
      ...failoverWait(cluster, incident),
    };
  }

  // A returning member with a higher id follows its successor for a moment, and then takes over.
  const [job] = cluster.timeline.jobs;
  const outranks = cluster.election === 'highest' && successor && victim.name > successor.member;
  if (successor && (!cluster.isSettled || (outranks && job === successor))) {
    return {
      sentence: `${successor.member} took over in epoch ${successor.epoch}, ${seconds(successor.from - at)} after ${victim.name} crashed.`,
      detail: `Waiting for ${victim.name} to restart and rejoin`,
      waitingSince: successor.from,
    };
  }

  const detail = 'Choose another kind of election above, and crash again.';
  if (outranks && job?.member === victim.name) {
    const sentence = `${victim.name} is back and leads again in epoch ${job.epoch}, because it has a higher id than ${successor.member}.`;
    return { sentence, detail };
  }
  if (!job || job !== successor) return plainNews(cluster);

  const reason = {
    oldest: 'a restarted member is the youngest',
    quorum: 'voters stay with a leader that works',
    highest: `${job.member} has a higher id`,
  }[cluster.election];
  return {
    sentence: `${victim.name} is back and follows ${job.member}, because ${reason}.`,
    detail,
  };
}

function splitNews(cluster: Cluster, incident: Incident): News {
  const { victim, job, successor, at } = incident;
  const { jobs } = cluster.timeline;
  if (jobs.length > 1) return splitBrainNews(jobs);

  const rejected = lastLateWrite(cluster, incident);
  if (rejected?.outcome === 'rejected') {
    return {
      sentence: `Both sides elected a leader, but the fence rejected ${describe(rejected)}, so ${rejected.member} stopped.`,
      detail:
        'A fence keeps the writes in order, but the sides take turns. The rejected one is waiting to start a new epoch',
      waitingSince: rejected.at,
    };
  }

  if (job.to === Infinity) {
    const sentence = `The network split, and ${victim.name} still runs the job on the smaller side.`;
    return { sentence, ...failoverWait(cluster, incident) };
  }
  if (cluster.election !== 'quorum') return plainNews(cluster);

  if (!successor) {
    const sentence = `${victim.name} stopped after ${seconds(job.to - at)}, because 2 of 5 members are not a majority.`;
    return { sentence, ...failoverWait(cluster, incident) };
  }
  if (successor.from < job.to || successor !== jobs[0]) return plainNews(cluster);

  return {
    sentence: `${victim.name} stopped ${seconds(successor.from - job.to)} before ${successor.member} started, because only the side with 3 of 5 members has a majority.`,
    detail:
      'A quorum prevents split brain. Is that enough? Heal the network, and pause the leader.',
  };
}

function splitBrainNews(jobs: readonly Span[]): News {
  const names = jobs.map(({ member }) => member).join(' and ');
  return {
    sentence: `Split brain: ${names} are running the job at once, because each side thinks that the other has failed.`,
    detail: 'Heal the network. Then choose Quorum, and split it again.',
  };
}

function healNews(cluster: Cluster, incident: Incident, healedAt: number): News {
  const [job] = cluster.timeline.jobs;
  if (!job || !cluster.isSettled) {
    const detail = 'Waiting for the two sides to meet and agree on a leader';
    return { sentence: 'The network has healed.', detail, waitingSince: healedAt };
  }

  const detail =
    cluster.election === 'quorum' ? 'Now pause the leader.' : 'Now choose Quorum, and split again.';
  if (job === incident.job) {
    return { sentence: `The network healed before anyone replaced ${job.member}.`, detail };
  }
  if (!incident.successor || incident.successor.from > healedAt) {
    const sentence = `The network healed, and the members elected ${job.member} in epoch ${job.epoch}.`;
    return { sentence, detail };
  }
  if (incident.minority.includes(job.member)) {
    if (lastLateWrite(cluster, incident)?.outcome !== 'rejected') {
      const { member } = incident.successor;
      const outranks = cluster.election === 'highest' && job.member > member;
      const reason = outranks ? `, who has a higher id than ${member}` : '';
      return {
        sentence: `The network healed, and everyone follows ${job.member}${reason}.`,
        detail,
      };
    }
    const sentence = `The network healed, and everyone follows ${job.member}, because the fence had stopped the larger side’s leader.`;
    return { sentence, detail };
  }

  const sentence = `The network healed, and everyone follows ${job.member}, the leader of the larger side.`;
  return { sentence, detail };
}

function pauseNews(cluster: Cluster, incident: Incident): News {
  const { victim, successor, endedAt } = incident;
  const write = lastLateWrite(cluster, incident);
  if (write?.outcome === 'rejected') {
    return {
      sentence: `${write.member} woke up, but the fence rejected ${describe(write)}, because it had already seen epoch ${write.highestEpoch}.`,
      detail:
        'A fence keeps stale writes out. To see what it cannot do, split the network without a quorum.',
    };
  }

  if (write) {
    return {
      sentence: `${write.member} woke up, and ${describe(write)} got in after epoch ${write.highestEpoch}, because the log has no fence.`,
      detail:
        'Not even a quorum can stop a write that is under way. Choose Fence, and pause again.',
    };
  }

  if (endedAt) return plainNews(cluster);
  if (!successor) {
    const sentence = `${victim.name} pauses just before a write, like a laptop that falls asleep.`;
    return { sentence, ...failoverWait(cluster, incident) };
  }

  return {
    sentence: `${successor.member} took over in epoch ${successor.epoch}, but the paused ${victim.name} does not know that.`,
    detail: `Waiting for ${victim.name} to wake up and finish its write`,
    waitingSince: successor.from,
  };
}

function failoverWait({ election }: Cluster, { victim, at }: Incident) {
  const detail =
    election === 'quorum'
      ? `The others are waiting until ${victim.name}’s last confirmation has run out, and will then vote`
      : `The others are waiting to hear from ${victim.name}, in case it is only slow`;
  return { detail, waitingSince: at };
}

function lastLateWrite({ log }: Cluster, incident: Incident): Row | undefined {
  return log.rows.filter(({ outcome, at }) => outcome !== 'written' && at > incident.at).at(-1);
}

const describe = ({ member, epoch }: Row) => `${member}’s write from epoch ${epoch}`;
const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;
