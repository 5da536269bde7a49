import { join } from '@doyen/core/tabs';
import { BroadcastChannel, createLeaderElection } from 'broadcast-channel';
import { wallClock } from '../wall-clock.mjs';

/** Each library as its documentation uses it, with no retry loop of the application's own. */
const CONTENDERS = {
  async doyen(cluster) {
    const node = await join({ cluster });
    const run = (work, signal) => node.leadership.lead(work, { signal });
    return { run, leave: () => node.leave() };
  },
  locks(name) {
    const run = (work, signal) =>
      navigator.locks.request(name, { signal }, () => work({ signal, sleep }));
    return { run, leave: () => route.abort() };
  },
  'broadcast-channel'(name) {
    const elector = createLeaderElection(new BroadcastChannel(name));
    const run = async (work, signal) => {
      await elector.awaitLeadership();
      await work({ signal, sleep }).finally(() => signal.aborted && elector.die());
    };
    return { run, leave: () => route.abort() };
  },
};

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
const clock = wallClock();
const emit = (what) => void globalThis.report(what, clock());
const route = new AbortController();
const params = Object.fromEntries(new URLSearchParams(location.search));

async function poll({ signal, sleep: wait }) {
  emit('start');
  try {
    while (!signal.aborted) {
      const response = await fetch('/mail', { signal });
      if (!response.ok) throw new Error(`HTTP ${response.status}`);
      emit('poll');
      await wait(200);
    }
  } finally {
    if (signal.aborted && params.cleanupMs) await sleep(Number(params.cleanupMs));
    emit('stop');
  }
}

/** Without a request between two timers, which is when Chromium throttles them most. */
async function tick({ signal, sleep: wait }) {
  while (!signal.aborted) {
    emit('poll');
    await wait(1000);
  }
}

const { run, leave } = await CONTENDERS[params.contender](params.cluster);
globalThis.job = { leave, cancel: () => route.abort() };
const work = { poll, tick }[params.work];
if (work) run(work, route.signal).catch(() => emit('ended'));
emit('entered');
