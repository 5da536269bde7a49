// This process is another user, who keeps making small calls in a room that no load touches.
import { setTimeout as sleep } from 'node:timers/promises';
import { add, visit } from './clients.mjs';

const PAUSE_MS = 10;

process.on('disconnect', () => process.exit());
const room = await visit('quiet', 'bystander');
await add(room);

let longestMs = 0;
/** This is when the unconfirmed call was first made, or `null` between calls. */
let waitingSince = null;
/** This is when the latest confirmed call was made, on the clock that all processes share. */
let lastCalledAt = 0;

function recordWait() {
  if (waitingSince !== null) longestMs = Math.max(longestMs, performance.now() - waitingSince);
}

process.on('message', () => {
  recordWait();
  process.send({ longestMs, lastCalledAt });
});
process.send({});

for (; process.connected; await sleep(PAUSE_MS)) {
  const calledAt = Date.now();
  waitingSince ??= performance.now();
  // A final call rejects once the page considers the server lost. The wait then continues.
  if (!(await add(room).catch(() => false))) continue;
  recordWait();
  waitingSince = null;
  lastCalledAt = calledAt;
}
