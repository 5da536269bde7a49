const STEPS_BEFORE_CUT = 8;
/** How many steps the new manager completes before the late write arrives. */
const STEPS_BEFORE_LATE = 3;

/**
 * Runs the story's phases. Each waits for a report, never for a fixed time.
 *
 * @param {import('./deployment.mjs').Deployment} deployment
 * @returns the old manager's last step report and the new manager's first report
 */
export async function play({ processes, workers, proxies }) {
  const isMiddle = ({ type, step }) => type === 'step' && step === STEPS_BEFORE_CUT;
  const before = await processes.until('the middle of the job', isMiddle);
  const manager = before.by;
  const scene = {
    processes,
    manager,
    epoch: before.epoch,
    others: workers.filter((id) => id !== manager),
    proxy: proxies.get(manager),
  };
  await cutOff(scene);
  const after = await takeOver(scene);
  await arriveLate(scene, before.step + 1);
  await heal(scene);
  await processes.until('the end of the job', ({ type }) => type === 'finished');
  return { before, after };
}

/** Partitions the manager while its next write is in flight. */
async function cutOff({ processes, manager, others, proxy }) {
  proxy.holdUp(() => processes.note({ by: 'network', type: 'held', from: manager }));
  await processes.until(`a write from ${manager}`, ({ type }) => type === 'held');
  processes.order(manager, 'cut', others);
  processes.note({ by: 'network', type: 'cut', one: manager, others });
  const isLost = ({ by, type }) => by === manager && type === 'lost';
  await processes.until(`the end of ${manager}'s term`, isLost);
}

/** Waits for the majority to elect a new manager and resume the job. */
async function takeOver({ processes, epoch }) {
  const isNext = (report) => report.type === 'manages' && report.epoch > epoch;
  const after = await processes.until('the next manager', isNext);
  const goal = after.step + STEPS_BEFORE_LATE;
  const isThere = (report) =>
    report.type === 'step' && report.epoch > epoch && report.step === goal;
  await processes.until(`step ${goal} of the next manager`, isThere);
  return after;
}

/** Delivers the old manager's write. An unfenced store accepts it. */
async function arriveLate({ processes, manager, proxy }, lateStep) {
  processes.note({ by: 'network', type: 'freed', from: manager });
  proxy.free();
  const isAnswer = ({ by, type, step }) =>
    by === manager && step === lateStep && (type === 'refused' || type === 'step');
  await processes.until('the answer to the late write', isAnswer);
}

/** Heals the partition and waits for the old manager to follow the new one. */
async function heal({ processes, manager, others, epoch }) {
  processes.order(manager, 'heal', others);
  processes.note({ by: 'network', type: 'healed', one: manager, others });
  const isFollower = (report) =>
    report.by === manager && others.includes(report.leader) && report.epoch > epoch;
  await processes.until(`${manager} as a follower`, isFollower);
}
