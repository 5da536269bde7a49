// By default, fast-check draws a new seed for each run, so a test could fail on unchanged code.
import { configureGlobal } from 'fast-check';
import { BATCH } from '../fault-schedules/schedule-count.ts';

configureGlobal({ seed: BATCH + 1 });
