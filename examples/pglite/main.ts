import { attempt, element, listItem, showStatus } from '../common/page.ts';
import { pay } from './pay.ts';
import { live, postgres, query, transaction } from './pglite.ts';
import type { Account } from './tables.ts';

postgres.subscribe(showStatus);

attempt(async () => {
  for await (const rows of live<Account>('select * from account order by name')) {
    element('#list').replaceChildren(...rows.map((row) => listItem(`${row.name}: ${row.balance}`)));
  }
});

element('#pay-bob').onclick = () => attempt(() => pay('Ada', 'Bob', 10));
element('#pay-ada').onclick = () => attempt(() => pay('Bob', 'Ada', 10));

// For the console and the tests.
Object.assign(globalThis, { query, transaction, live, pay });
