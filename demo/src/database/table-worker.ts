import { expose, type SharedContext } from '@doyen/core/shared';
import type { Content, Item } from './content.ts';
import { Database } from './database.ts';

export default expose(async ({ key, epoch, publish }: SharedContext<Content>) => {
  const database = await Database.open(`table of ${key}`);
  const write: Database['once'] = (call, sql, bind) => {
    database.once(call, sql, bind);
    publish(database.read());
  };
  publish(database.read());
  return {
    add: (_: undefined, call) => write(call, "insert into item (name, amount) values ('', 1)"),
    change: ({ id, name, amount }: Item, call) =>
      write(call, 'update item set name = ?, amount = ? where id = ?', [name, amount, id]),
    remove: (id: number, call) => write(call, 'delete from item where id = ?', [id]),
    clear: (_: undefined, call) => write(call, 'delete from numbered'),
    insert: (number: number, call) =>
      write(call, 'insert into numbered values (?, ?)', [number, epoch]),
    insertIfMissing: (number: number, call) =>
      write(
        call,
        'insert into numbered select ?1, ?2 where ?1 not in (select number from numbered)',
        [number, epoch],
      ),
  };
});
