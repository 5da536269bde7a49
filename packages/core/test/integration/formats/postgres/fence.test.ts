import pg from 'pg';
import { it, onTestFinished } from 'vitest';
import { startPostgres } from '../../../../../../test-support/brokers/postgres.mjs';
import { expectMarkIntact } from '../../../../../../test-support/formats/fence.ts';
import { restoreDatabase } from '../../../../../../test-support/formats/restore.ts';
import { postgresFence } from '../../../../src/fence/index.ts';

it('keeps the mark of a fence that 0.1 stored in PostgreSQL', async () => {
  const postgres = await startPostgres();
  onTestFinished(() => postgres.close());
  const connectionString = await restoreDatabase(postgres, '0.1/fence-postgres');
  const pool = new pg.Pool({ connectionString });
  onTestFinished(() => pool.end());

  await expectMarkIntact(postgresFence({ pool, key: 'clé 🔑' }));
});
