// What the host of a busy room sends, in the simulator. Its nodes have the settings of
// `joinRoom()`.

import { simulate } from '@doyen/core/testing';
import { replicated } from '@doyen/room/replicated';

const ACTIONS_PER_SECOND = 10;
const MEASURED_SECONDS = 2;

export const WORKLOADS = {
  'sets one number': {
    inputOf: (id, time) => ({ id, x: time }),
    move(draft, { id, x }) {
      draft[id] = x;
    },
  },
  "sets its user's `{ x, y }`": {
    inputOf: (_id, time) => ({ x: time % 997, y: time % 991 }),
    move(draft, position, call) {
      draft[call.from.user] = position;
    },
  },
};

/** Counts every byte that the host hands to its transport, including heartbeats. */
export async function measureUpload(nodes, { inputOf, move }) {
  const sim = simulate({ seed: 1, nodes, latencyMs: [20, 30] });
  await sim.run(5000);
  // A browser's default user has 16 characters.
  const open = (id) =>
    replicated(sim.node(id), 'room', {}, { actions: { move }, user: id.padEnd(16, '-') });
  const rooms = sim.ids.map(open);
  await sim.run(3000);
  const host = sim.ids.find((id) => sim.node(id).leadership.isSelf);
  const times = [];
  const act = async (at) => {
    const startedAt = sim.now;
    await rooms[at].actions.move(inputOf(sim.ids[at], Math.round(startedAt)));
    times.push(sim.now - startedAt);
  };
  const play = async (seconds) => {
    for (let turn = 0; turn < seconds * ACTIONS_PER_SECOND * nodes; turn += 1) {
      void act(turn % nodes);
      await sim.run(1000 / ACTIONS_PER_SECOND / nodes);
    }
  };
  await play(1);
  times.length = 0;
  const before = sim.stats(host).bytesSent;
  await play(MEASURED_SECONDS);
  const bytesPerSecond = (sim.stats(host).bytesSent - before) / MEASURED_SECONDS;
  return { bytesPerSecond, rate: times.length / MEASURED_SECONDS, times };
}
