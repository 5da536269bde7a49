/**
 * Prints an empty line after each test. Vitest's own reporter prints only after each file, so a
 * long file on a slow machine would look like a hang.
 */
export default class ProgressReporter {
  onTestCaseResult() {
    process.stdout.write('\n');
  }
}
