import { afterAll } from 'vitest';
import { startPostgres } from '../../../../test-support/brokers/postgres.mjs';
import { prepareProgram } from '../node/process.ts';
import { describeServer } from '../server/suite.ts';
import { instanceRestTests } from './rest.ts';

const [start, postgres] = await Promise.all([prepareProgram(), startPostgres()]);
afterAll(() => postgres.close());

async function platform() {
  const DATABASE_URL = await postgres.createDatabase();
  return (port: number, vars: Record<string, string>) => start(port, { ...vars, DATABASE_URL });
}

describeServer('Node, in PostgreSQL', platform, () => instanceRestTests(platform));
