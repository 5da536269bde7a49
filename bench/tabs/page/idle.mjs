import { shared } from '@doyen/core/shared';
import { join } from '@doyen/core/tabs';
import { joinRoom } from '@doyen/room';
import { lockWithHeartbeat, workerInterval } from './lock-with-heartbeat.mjs';

const signaling = new URLSearchParams(location.search).get('signaling');

/** Each resolves once this tab is taking part. */
globalThis.bench = {
  lock: () => void navigator.locks.request('job', () => new Promise(() => undefined)),
  heartbeat() {
    const ignore = () => undefined;
    lockWithHeartbeat('job', { led: ignore, lost: ignore }, workerInterval);
  },
  async job() {
    const { leadership } = await join({ cluster: 'job' });
    void leadership.lead(() => undefined);
    await leadership.waitForLeader();
  },
  async resources() {
    for (let count = 0; count < 10; count += 1) {
      const resource = shared(`idle-${count}`, () => ({ ping: () => undefined }), { keyed: false });
      resource.subscribe(() => undefined);
      await resource.api.ping();
    }
  },
  topic: () => listenTo(1),
  topics: () => listenTo(100),
  async room() {
    const actions = {
      visit(draft) {
        draft.visits += 1;
      },
    };
    const room = await joinRoom({
      cluster: 'idle',
      signaling,
      secret: 'none',
      initial: { visits: 0 },
      actions,
    });
    await room.actions.visit();
  },
};

function listenTo(length) {
  const { listen } = shared('topics', ({ onTopic }) => onTopic(() => undefined), { keyed: false });
  const subscribe = (_, index) =>
    new Promise((onGap) => listen(() => undefined, { topic: `room ${index}`, onGap }));
  return Promise.all(Array.from({ length }, subscribe));
}
