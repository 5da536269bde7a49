import { type CallContext, type CallScope, expose } from '@doyen/core/shared';
import { openSqlite, type Statement } from './sqlite.ts';

const once = (target: EventTarget, type: string) =>
  new Promise((resolve) => target.addEventListener(type, resolve, { once: true }));

export default expose(async ({ key }) => {
  // With a login, the key gives each user their own files. Otherwise it is empty.
  const sqlite = await openSqlite(`bank-${encodeURIComponent(key)}`);
  const writes = new EventTarget();
  /** The `withLeader()` scope that has a transaction open. Everyone else waits for it to end. */
  let owner: CallScope | undefined;

  async function query(statement: Statement, { scope, signal }: CallContext) {
    while (owner && owner !== scope && !owner.signal.aborted) await once(owner.signal, 'abort');
    signal.throwIfAborted();
    // The previous caller disappeared in the middle of its transaction.
    if (owner !== scope && sqlite.isInTransaction()) sqlite.rollback();
    const result = sqlite.execute(statement);
    owner = sqlite.isInTransaction() ? scope : undefined;
    if (result.numAffectedRows) writes.dispatchEvent(new Event('write'));
    return result;
  }

  async function* watch(statement: Statement, call: CallContext) {
    while (true) {
      const written = once(writes, 'write');
      yield (await query(statement, call)).rows;
      await written;
    }
  }

  return { query, watch };
});
