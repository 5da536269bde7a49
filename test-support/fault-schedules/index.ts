// The entry point that scripts/sim.mjs bundles.
export { knownFaults } from './fault-schedule.ts';
export { runSchedule, scenarioOf, shrinkSchedule } from './schedule-run.ts';
