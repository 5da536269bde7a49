import { highestId } from '@doyen/core';
import { describe, expect, it } from 'vitest';
import { faultSchedule } from '../../../../test-support/fault-schedules/fault-schedule.ts';
import { Lineage } from '../../../../test-support/fault-schedules/lineage.ts';
import {
  runSchedule,
  scenarioOf,
  shrinkSchedule,
} from '../../../../test-support/fault-schedules/schedule-run.ts';
import { perform } from '../../../../test-support/fault-schedules/script.ts';
import { ScriptRunner } from '../../../../test-support/fault-schedules/script-runner.ts';
import type { SimNode } from '../../src/testing/simulator/sim-node.ts';
import { SimulationError, simulate } from '../../src/testing/simulator/simulate.ts';

describe('fault schedules', () => {
  it('are deterministic, end with a quiet period and omit excluded faults', () => {
    const options = { seed: 5, nodes: 3, forMs: 600_000 };
    const script = faultSchedule(options);
    expect(script).toEqual(faultSchedule(options));
    expect(script).not.toEqual(faultSchedule({ ...options, seed: 6 }));
    expect(script[0]).toMatch(/^start seed=5 .*n1.* n2.* n3/);
    expect(script.at(-1)).toBe('settle');
    expect(script.some((line) => line.startsWith('partition'))).toBe(true);
    const without = faultSchedule({ ...options, without: ['partition'] });
    expect(without.some((line) => line.startsWith('partition'))).toBe(false);
  });

  it('report a failed run with its error and a replay command', async () => {
    const script = ['start n1 n2 n3', 'crash n1', 'expect n1 within=10', 'calm'];
    const { error, views } = await runSchedule({ seed: 5, nodes: 3, forMs: 9_000, script });
    expect(error).toBeInstanceOf(SimulationError);
    expect(error?.message).toContain('npm run sim -- --seed 5 --nodes 3 --seconds 9');
    expect(views).toHaveLength(2);
  });

  it('shrink to the lines that cause the failure', async () => {
    const script = ['run 100', 'loss 0.01', 'run 5000', 'meta n3 7', 'partition n1 | n2 n3'];
    const options = { seed: 5, nodes: 3, forMs: 9_000 };
    const failing = [...script, 'crash n1', 'expect n1 within=50', 'heal', 'calm'];
    const run = await runSchedule({ ...options, script: ['start n1 n2 n3', ...failing] });
    const shrunk = await shrinkSchedule(options, run);
    expect(shrunk.script).toEqual(['start n1 n3', 'expect n1 within=50', 'calm']);
    expect(scenarioOf(shrunk)).toMatch(/^# not met within 50 ms.*\n.*\n\nstart n1 n3\nexpect n1/);
  });
});

describe('final checks of a script', () => {
  it('E7: detects an outranked leader that has not inherited a higher rank', async () => {
    const { sim, execute } = startScript('start strategy=highest-id n1 n2');
    await execute('run 5000');
    await execute('add n3');
    // Withdraw n3's candidacy without the script runner knowing, so it considers n2 the wrong
    // leader.
    sim.node('n3').leadership.setCandidacy(false);
    await expect(execute('settle')).rejects.toThrow(
      'E7: n2 leads in epoch 1, but n3 ranks above it',
    );
  });

  it('E13: detects a leader that is not a candidate', async () => {
    const { sim, execute } = startScript('start n1 n2');
    await execute('expect n1');
    await execute('candidacy n2 off');
    sim.node('n1').leadership.setCandidacy(false);
    sim.node('n2').leadership.setCandidacy(true);
    await expect(execute('settle')).rejects.toThrow('E13: n2 leads, but is not a candidate');
  });

  it('E7: accepts a leader chosen by a transfer or a merge', async () => {
    for (const giving of ['transfer leader n2', 'resign leader']) {
      const { execute } = startScript('start n1 n2 n3');
      await execute('expect n1');
      await execute(giving);
      await execute('expect n2');
      await execute('settle');
    }
    const { sim, execute } = startScript('start n1 n2 n3@5');
    await execute('partition n1 n2 | n3');
    await execute('run 30000');
    expect(sim.node('n3').leadership.epoch).toBe(sim.node('n1').leadership.epoch);
    await execute('heal');
    await execute('expect n1');
    await execute('settle');
  });

  it('E7: detects preemption of transferred leadership', () => {
    const lineage = new Lineage(highestId());
    const node = (id: string, startedAt: number) => {
      const leadership = new EventTarget();
      const made = { id, instance: id, startedAt, leadership };
      lineage.follow(made as unknown as SimNode);
      return made;
    };
    const [giver, taker, third] = [node('c', 1), node('a', 2), node('b', 3)];
    const claim = (
      leader: typeof giver,
      epoch: number,
      reason: string,
      previous?: typeof giver,
    ) => {
      const event = Object.assign(new Event('change'), { leader, epoch, reason, previous });
      leader.leadership.dispatchEvent(event);
    };
    claim(giver, 1, 'elected');
    claim(taker, 2, 'transferred', giver);
    expect(lineage.violation).toBeNull();
    claim(third, 3, 'preempted', taker);
    expect(lineage.violation).toBe('E7: b preempts a in epoch 3');
  });

  it('E10: detects a cluster that does not converge', async () => {
    const { sim, execute } = startScript('start n1 n2');
    // Disturb the cluster after candidacies are restored but before the quiet period ends.
    const late = sim.sleep(28_000).then(() => sim.node('n1').leadership.setCandidacy(false));
    await expect(execute('settle')).rejects.toThrow('not met within 0 ms');
    await late;
  });
});

function startScript(start: string) {
  const runner = new ScriptRunner(start);
  return { sim: runner.sim, execute: (line: string) => runner.execute(line) };
}

describe('scripts', () => {
  it('reject an unknown command', async () => {
    const sim = simulate({ seed: 1, nodes: 1 });
    await expect(perform(sim, 'explode n1')).rejects.toThrow(
      'no such command in a script: explode',
    );
    expect(() => new ScriptRunner('run 5')).toThrow('a script must begin with start, got run 5');
    expect(() => new ScriptRunner('start n1@soon')).toThrow(
      'invalid node in the start command: n1@soon',
    );
  });

  it('can make the current leader step down', async () => {
    const { sim, execute } = startScript('start n1 n2 n3');
    await execute('resign leader');
    await execute('run 5000');
    await execute('transfer leader n3');
    await execute('expect n3 within=1000');
    await execute('resign leader');
    await execute('expect n2 within=1000');
    expect(sim.node('n2').leadership.epoch).toBe(3);
  });
});
