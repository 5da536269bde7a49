import { expose } from '@doyen/core/shared';
import * as comlink from 'comlink';

const me = crypto.randomUUID();
const methods = { echo: (value) => value, who: () => me };
const serve = ({ ports: [port] }) => comlink.expose(methods, port);

if (globalThis.name === 'doyen') expose(() => methods);
else if ('onconnect' in globalThis) globalThis.onconnect = serve;
else globalThis.onmessage = serve;
