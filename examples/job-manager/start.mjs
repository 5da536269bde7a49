// `npm run example`: installs, builds, and runs this example through a network partition.
import { parseArgs } from 'node:util';
import { compile, install, nodeProblem } from '../../test-support/programs/workspace.mjs';

const USAGE = `Usage: npm run example [-- OPTIONS]

  --nodes N    number of workers, 3 to 7 (default: 3)
  --redis      store checkpoints in Redis (must be installed) instead of a file
  --unfenced   disable fencing, so the late write is accepted and the run fails`;

async function main() {
  const options = optionsOf(process.argv.slice(2));
  if (typeof options === 'string') return fail(options);
  const problem = nodeProblem();
  if (problem) return fail(problem);
  if (!(await install('doyen-example-job-manager')))
    return fail('The dependencies could not be installed.');
  if (!(await compile('webrtc', 'signaling'))) return fail('The packages do not compile.');
  endOnSignals();
  // Imported late because its dependencies may only just have been installed.
  const { runStory } = await import('../../test-support/job-manager/story.mjs');
  if (!(await runStory(options))) process.exitCode = 1;
}

/** Returns the parsed options, or an error message. */
function optionsOf(args) {
  try {
    const { values } = parseArgs({
      args,
      options: {
        nodes: { type: 'string', default: '3' },
        redis: { type: 'boolean', default: false },
        unfenced: { type: 'boolean', default: false },
      },
    });
    if (!/^[3-7]$/.test(values.nodes)) return `--nodes must be 3 to 7\n\n${USAGE}`;
    if (values.redis && values.unfenced)
      return `--unfenced cannot be combined with --redis\n\n${USAGE}`;
    return { workerCount: Number(values.nodes), isRedis: values.redis, isFenced: !values.unfenced };
  } catch (error) {
    return `${error.message}\n\n${USAGE}`;
  }
}

/** Exits explicitly on signals so that the `exit` listeners clean up, even if a second one arrives. */
function endOnSignals() {
  for (const [signal, code] of Object.entries({ SIGINT: 130, SIGTERM: 143, SIGHUP: 129 })) {
    process.on(signal, () => process.exit(code));
  }
}

function fail(problem) {
  console.error(problem);
  process.exitCode = 1;
}

await main();
