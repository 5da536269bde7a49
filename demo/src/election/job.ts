import type { DoyenNode, Term } from '@doyen/core';
import type { Entry, Log } from './log.ts';

type Prepare = (term: Term) => Promise<Entry>;

export function runJob(node: DoyenNode, log: Log, prepare: Prepare) {
  return node.leadership.lead(async (term) => {
    while (true) {
      const entry = await prepare(term);

      // A leader that pauses here can be replaced before it writes.
      if (log.fence) {
        // This throws if the fence has seen a higher epoch.
        await log.fence.admit(term.token, () => log.append(entry));
      } else {
        log.append(entry);
      }

      await term.sleep(500); // throws once the term has ended
    }
  });
}
