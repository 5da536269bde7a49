import { attempt, element, listItem, showStatus } from '../common/page.ts';
import { database, db, live } from './database.ts';
import { credit, transfer } from './transfer.ts';

database.subscribe(showStatus);

attempt(async () => {
  for await (const rows of live(db.selectFrom('account').selectAll().orderBy('name'))) {
    element('#list').replaceChildren(...rows.map((row) => listItem(`${row.name}: ${row.balance}`)));
  }
});

element('#pay-bob').onclick = () => attempt(() => transfer('Ada', 'Bob', 10));
element('#pay-ada').onclick = () => attempt(() => transfer('Bob', 'Ada', 10));

// For the console and the tests.
Object.assign(globalThis, { db, credit, transfer });
