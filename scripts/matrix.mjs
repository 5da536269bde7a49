// Prints the jobs of the CI workflow as JSON, one for each suite.
import { SUITES } from './runner/suites.mjs';

// As root, the benchmarks include `connect`, which creates network namespaces.
const jobs = SUITES.map(({ name, script, needsRoot = false }) => ({
  name,
  // A script has no seeds to search.
  isScript: script !== undefined,
  isPrivileged: needsRoot || name === 'bench',
}));
console.log(JSON.stringify(jobs));
