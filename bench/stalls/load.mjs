// This process runs the clients of one line, a step at a time. A line has these fields:
//
// - `full` and `smoke` are the sizes that its steps receive. A smoke run skips a line without one.
// - `save(size)` optionally fills rooms on a server that is then replaced.
// - `prepare(size)` optionally connects clients before the measurement begins.
// - `run(size, prepared)` is what is measured.
// - `databaseMs` optionally lengthens each round trip to the database.
import { LOADS } from './loads.mjs';

const line = LOADS.find(({ name }) => name === process.env.LINE);
const size = JSON.parse(process.env.SIZE);
let prepared;

// A page logs its faults until it has joined, so a slow server would bury the table in warnings.
console.warn = () => undefined;

process.on('disconnect', () => process.exit());
process.on('message', async (step) => {
  if (step === 'prepare') {
    prepared = await line.prepare?.(size);
    process.send('done');
  } else {
    process.send((await line[step](size, prepared)) ?? 'done');
  }
});
process.send({});
