/** Runs one instance as a child process that tests can kill or pause. */
import { createSignalingServer } from '../../src/node/server.ts';
import { type ClientName, CONNECT } from '../hosts/backplanes.ts';

const [name, at = '', namespace = ''] = process.argv.slice(2);
const { backplane, end } = await CONNECT[name as ClientName]({ at, namespace });
const server = createSignalingServer({ backplane });
const { url } = await server.listen();
process.once('SIGTERM', () => void server.close({ spreadMs: 100 }).then(end));
console.log(url);
