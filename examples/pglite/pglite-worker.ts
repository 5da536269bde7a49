import { type CallContext, type CallScope, eventStream, expose } from '@doyen/core/shared';
import { PGlite, type Transaction } from '@electric-sql/pglite';
import { live } from '@electric-sql/pglite/live';
import { tables } from './tables.ts';

type Statement = { sql: string; params: unknown[] };

export default expose(async ({ key }) => {
  // With a login, the key gives each user their own database. Otherwise it is empty.
  const db = await PGlite.create(`idb://bank-${encodeURIComponent(key)}`, { extensions: { live } });
  await db.exec(tables);
  const open = new WeakMap<CallScope, { tx: Transaction; end(): void; ended: Promise<void> }>();

  return {
    query: ({ sql, params }: Statement, { scope }: CallContext) =>
      ((scope && open.get(scope)?.tx) ?? db).query(sql, params),

    /** Holds a transaction open until `commit()`, and rolls it back if its scope ends first. */
    begin: (_: undefined, { scope }: CallContext) =>
      new Promise<void>((begun, fail) => {
        if (!scope) throw new TypeError('Call begin() inside withLeader().');
        const ended: Promise<void> = db.transaction((tx) => {
          scope.signal.throwIfAborted(); // the caller left while it waited for its turn
          return new Promise((end, rollBack) => {
            scope.signal.addEventListener('abort', rollBack);
            open.set(scope, { tx, end, ended });
            begun();
          });
        });
        ended.catch(fail);
      }),

    async commit(_: undefined, { scope }: CallContext) {
      const transaction = scope && open.get(scope);
      if (!transaction) throw new TypeError('Call begin() before commit().');
      transaction.end();
      await transaction.ended;
      await db.syncToFs(); // PGlite saves after a query, but not after a transaction
    },

    watch: ({ sql, params }: Statement) =>
      eventStream<unknown[]>(async (emit) => {
        const query = await db.live.query(sql, params, ({ rows }) => emit(rows));
        return () => query.unsubscribe();
      }),
  };
});
