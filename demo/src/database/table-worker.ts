import type { Term } from '@doyen/core';
import type { SharedState } from '@doyen/core/service';
import { join } from '@doyen/core/tabs';
import { Database } from './database.ts';
import { type Content, sharedContent, type TableMethods, tableService } from './table-service.ts';

/** The page's startup message. A worker cannot read the page URL itself. */
export interface WorkerStart {
  readonly cluster: string;
  readonly id: string;
}

/** Changes within this window are published as one snapshot. */
const PUBLISH_DELAY_MS = 30;

addEventListener('message', ({ data }: MessageEvent<WorkerStart>) => void begin(data), {
  once: true,
});

/** The node runs in the worker that owns the files, so a hung page blocks no other tab. */
async function begin({ cluster, id }: WorkerStart): Promise<void> {
  const node = await join({ cluster, id });
  const content = sharedContent(node);
  tableService(node, async (term) => {
    const database = await Database.open(cluster, term.signal);
    return methodsOf(database, term, content);
  });
}

function methodsOf(database: Database, term: Term, content: SharedState<Content>): TableMethods {
  let isDue = false;
  const publish = (): void => {
    isDue = false;
    if (!term.signal.aborted) content.set(term, database.read());
  };
  const changed = (): void => {
    if (!isDue) setTimeout(publish, PUBLISH_DELAY_MS);
    isDue = true;
  };
  const once = async (...[call, sql, bind]: Parameters<Database['once']>): Promise<void> => {
    // Yield first: while calls are queued, Chromium runs no other worker task, not even
    // termination.
    await new Promise((resolve) => setTimeout(resolve));
    database.once(call, sql, bind);
    changed();
  };
  publish();
  return {
    add: (_, call) => once(call, "insert into item (name, amount) values ('', 1)"),
    change: ({ id, name, amount }, call) =>
      once(call, 'update item set name = ?, amount = ? where id = ?', [name, amount, id]),
    remove: ({ id }, call) => once(call, 'delete from item where id = ?', [id]),
    clear: (_, call) => once(call, 'delete from numbered'),
    insert: ({ number }, call) =>
      once(call, 'insert into numbered values (?, ?)', [number, term.epoch]),
  };
}
