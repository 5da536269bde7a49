import { expose, type SharedContext } from '@doyen/core/shared';
import { type Content, checkAmount, type ItemChange } from './content.ts';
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
    change: ({ id, name, amount }: ItemChange, call) => {
      if (amount !== undefined) checkAmount(amount);
      const sql = 'update item set name = ifnull(?, name), amount = ifnull(?, amount) where id = ?';
      write(call, sql, [name ?? null, amount ?? null, id]);
    },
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
