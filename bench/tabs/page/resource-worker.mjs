import { expose } from '@doyen/core/shared';
import * as comlink from 'comlink';

const rows = Array.from({ length: 10_000 }, (_, id) => ({
  id,
  name: `Customer ${id}`,
  email: `${id}@example.com`,
  total: id / 7,
  isPaid: true,
}));
const methods = { echo: (value) => value, rows: () => rows };
const serve = ({ ports: [port] }) => comlink.expose(methods, port);

if (globalThis.name === 'doyen') expose(() => methods);
else if ('onconnect' in globalThis) globalThis.onconnect = serve;
else globalThis.onmessage = serve;
