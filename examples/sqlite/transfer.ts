import { DoyenError } from '@doyen/core/shared';
import type { Kysely } from 'kysely';
import { db } from './database.ts';
import type { Schema } from './schema.ts';

/** Moves money exactly once, even if the leader is lost during the commit. */
export async function transfer(from: string, to: string, amount: number): Promise<void> {
  const id = crypto.randomUUID();
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await db.transaction().execute(async (trx) => {
        const record = trx.insertInto('transfer').orIgnore().values({ id }).returning('id');
        // An earlier attempt committed, but its reply was lost.
        if (!(await record.executeTakeFirst())) return;
        await credit(trx, to, amount);
        await credit(trx, from, -amount);
      });
    } catch (error) {
      const isFailover = error instanceof DoyenError && error.code === 'interrupted';
      if (!isFailover || attempt === 3) throw error;
    }
  }
}

export async function credit(trx: Kysely<Schema>, name: string, amount: number): Promise<void> {
  await trx
    .updateTable('account')
    .set((eb) => ({ balance: eb('balance', '+', amount) }))
    .where('name', '=', name)
    .execute();
}
