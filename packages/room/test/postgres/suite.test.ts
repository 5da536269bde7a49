import { afterAll } from 'vitest';
import { startPostgres } from '../../../../test-support/brokers/postgres.mjs';
import { prepareProgram } from '../node/process.ts';
import { describeServer } from '../server/suite.ts';

const [start, postgres] = await Promise.all([prepareProgram(), startPostgres()]);
afterAll(() => postgres.close());

describeServer('Node, in PostgreSQL', async () => {
  const DATABASE_URL = await postgres.createDatabase();
  return (port, vars) => start(port, { ...vars, DATABASE_URL });
});
