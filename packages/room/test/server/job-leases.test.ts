import { expect, test } from 'vitest';
import { JobLeases } from '../../src/server/job-leases.ts';

const inquiryOf = (instance: string, isRunning: boolean) => ({ pass: 'pass', instance, isRunning });

test('D53: a page that runs the job takes the lease from one that only asked first', () => {
  const leases = new JobLeases();
  expect(leases.grant(inquiryOf('a', false), null)).toBe(true);
  expect(leases.grant(inquiryOf('b', true), null)).toBe(true);
  expect(leases.grant(inquiryOf('a', false), null)).toBe(false);
});

test('D53: two instances that have granted different leases agree on one page', () => {
  const instances = [new JobLeases(), new JobLeases()];
  instances[0].grant(inquiryOf('a', true), null);
  instances[1].grant(inquiryOf('b', true), null);
  for (const leases of instances) {
    expect(['a', 'b'].filter((page) => leases.grant(inquiryOf(page, true), null))).toEqual(['a']);
  }
});

test('D53b: made-up passes do not displace a lease', () => {
  const leases = new JobLeases();
  leases.grant(inquiryOf('b', true), null);
  for (let at = 0; at < 1000; at += 1)
    leases.grant({ ...inquiryOf('a', true), pass: `${at}` }, null);
  expect(leases.grant(inquiryOf('c', false), null)).toBe(false);
});
