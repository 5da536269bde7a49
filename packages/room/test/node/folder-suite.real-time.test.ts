import { describeServer } from '../server/suite.ts';
import { prepareProgram } from './process.ts';

const start = await prepareProgram();

describeServer(
  'Node, in a folder',
  async (DIRECTORY) => (port, vars) => start(port, { ...vars, DIRECTORY }),
);
