// Test files that share a worker also share the processor with simulations. A test with real
// sockets would miss its deadlines there by chance, and a native addon could block every later
// file.
import { Server } from 'node:net';

const ADVICE = 'Name this file after a real-time suite, as in NAME.real-time.test.ts.';

Server.prototype.listen = () => {
  throw new Error(`A simulation suite cannot start a server. ${ADVICE}`);
};

process.dlopen = (_module, file) => {
  throw new Error(`A shared worker cannot load the native addon ${file}. ${ADVICE}`);
};
