import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { CpuMeter } from '../runner/cpu-meter.mjs';

/** Uses a second of CPU time, says so, and then waits for its input to end. */
const WORK = `
  while (process.cpuUsage().user < 1e6) for (let count = 0; count < 1e6; count++);
  console.log('done');
  process.stdin.resume();`;

test.runIf(process.platform === 'linux')(
  'a suite is charged for its grandchildren, and not for other processes',
  async () => {
    const suite = spawn('sh', ['-c', '"$0" -e "$1"; exit', process.execPath, WORK]);
    const meter = new CpuMeter(suite.pid);
    const other = spawn(process.execPath, ['-e', WORK]);
    await Promise.all([suite, other].map(({ stdout }) => once(stdout, 'data')));
    // The meter's own timer is due sooner, so it takes a sample first.
    await sleep(500);
    for (const { stdin } of [suite, other]) stdin.end();

    const cpuMs = meter.stop();
    expect(cpuMs).toBeGreaterThan(950);
    expect(cpuMs).toBeLessThan(1900);
  },
);
