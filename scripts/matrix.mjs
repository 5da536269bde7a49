// Prints the jobs of the CI workflow as JSON, one for each suite.
import { SUITES } from './runner/suites.mjs';

// As root, the benchmarks include `connect`, which creates network namespaces.
const jobs = SUITES.map(({ name, needsRoot = false }) => ({
  name,
  isPrivileged: needsRoot || name === 'bench',
}));
console.log(JSON.stringify(jobs));
