import { describe, expect, it } from 'vitest';
import { judge } from '../aims.mjs';
import { figure } from '../figure.mjs';
import { LeaderLog } from '../leader-log.mjs';

describe('LeaderLog', () => {
  it('orders reports by timestamp', () => {
    const log = new LeaderLog();
    log.leads('b', 20);
    log.leads('a', 10);
    log.loses('a', 19);
    expect(log.most).toBe(1);
    expect(log.soleSince).toBe(20);
    expect([...log.leaders]).toEqual(['b']);
  });

  it('counts simultaneous leaders', () => {
    const log = new LeaderLog();
    log.leads('a', 10);
    log.leads('b', 20);
    expect(log.soleSince).toBeNull();
    log.loses('a', 21);
    expect(log.most).toBe(2);
    expect(log.soleSince).toBe(21);
  });

  it('ignores duplicate reports and losses by followers', () => {
    const log = new LeaderLog();
    log.loses('b', 5);
    for (let times = 0; times < 2; times += 1) log.leads('a', 10);
    log.loses('c', 30);
    expect(log.most).toBe(1);
    expect(log.soleSince).toBe(10);
    for (let times = 0; times < 2; times += 1) log.loses('a', 40);
    expect(log.soleSince).toBeNull();
  });

  it('finds the first different leader after a fault', () => {
    const log = new LeaderLog();
    log.leads('b', 5);
    log.leads('a', 10);
    log.leads('a', 21);
    expect(log.successionAfter(20, 'a')).toBeNull();
    log.leads('c', 30);
    log.leads('b', 25);
    expect(log.successionAfter(20, 'a')).toBe(25);
  });

  it('counts only the overlaps that begin after a fault', () => {
    const log = new LeaderLog();
    log.leads('a', 5);
    log.leads('b', 10);
    log.loses('a', 15);
    expect(log.mostAfter(20)).toBe(0);
    log.leads('c', 25);
    expect(log.mostAfter(20)).toBe(2);
  });
});

describe('results', () => {
  it('show how many runs timed out', () => {
    const never = Number.POSITIVE_INFINITY;
    expect(figure([never, never], 30_000)).toBe('never (30 s)');
    expect(figure([never, 12], 30_000)).toBe('12; 1 of 2 never (30 s)');
    expect(figure([10, 12, 30], 30_000)).toBe('12 (10–30)');
  });

  it('are compared with a ratio or an absolute target', () => {
    const never = Number.POSITIVE_INFINITY;
    expect(judge({ maxRatio: 1.2 }, 12, 10)).toEqual(['1.2 ×', '1.20 ×', 'yes']);
    expect(judge({ maxRatio: 1.2 }, 12.1, 10)).toEqual(['1.2 ×', '1.21 ×', '**no**']);
    expect(judge({ maxRatio: 1.2 }, never, 10)).toEqual(['1.2 ×', 'never', '**no**']);
    expect(judge({ maxMs: 4000 }, 3500, never)).toEqual(['4000 ms', '3500 ms', 'yes']);
    expect(judge({ maxMs: 4000 }, never, never)).toEqual(['4000 ms', 'never', '**no**']);
  });
});
