// These suites share the processor with simulations, so a test with real sockets would miss its
// deadlines by chance.
import { Server } from 'node:net';

Server.prototype.listen = () => {
  throw new Error('This suite cannot start a server. Name this file NAME.io.test.ts.');
};
