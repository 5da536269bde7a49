import type { Term } from '@doyen/core';
import type { SharedState } from '@doyen/core/service';
import { join } from '@doyen/core/tabs';
import { Database } from './database.ts';
import { type Content, sharedContent, type TableMethods, tableService } from './table-service.ts';

/** The page sends this to its worker once, at the start, as a worker cannot read the page's address. */
export interface WorkerStart {
  readonly cluster: string;
  readonly id: string;
}

/** The leader waits so long after a change, so that changes in quick succession are sent once. */
const TELL_MS = 30;

addEventListener('message', ({ data }: MessageEvent<WorkerStart>) => void begin(data), {
  once: true,
});

/** The node is here, beside the files: a page that hangs stops nobody. */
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
  const tell = (): void => {
    isDue = false;
    if (!term.signal.aborted) content.set(term, database.read());
  };
  const changed = (): void => {
    if (!isDue) setTimeout(tell, TELL_MS);
    isDue = true;
  };
  const once = async (...[call, sql, bind]: Parameters<Database['once']>): Promise<void> => {
    // In a turn of its own: while calls are waiting, Chromium gives a worker no other one, not even to end.
    await new Promise((resolve) => setTimeout(resolve));
    database.once(call, sql, bind);
    changed();
  };
  tell();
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
