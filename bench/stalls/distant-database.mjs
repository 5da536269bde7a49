import { once } from 'node:events';
import net from 'node:net';
import path from 'node:path';

/** Starts a proxy for a database from `startPostgres()` that adds `delayMs` to each round trip. */
export async function delayDatabase(databaseUrl, delayMs) {
  const { searchParams, username, pathname } = new URL(databaseUrl);
  const proxy = net.createServer({ noDelay: true }, (client) => {
    const database = net.connect(path.join(searchParams.get('host'), '.s.PGSQL.5432'));
    client.pipe(database);
    database.on('data', (data) => setTimeout(() => client.write(data), delayMs));
    function close() {
      client.destroy();
      database.destroy();
    }
    for (const socket of [client, database]) socket.on('error', close).on('close', close);
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `postgresql://${username}@127.0.0.1:${proxy.address().port}${pathname}`,
    close: () => proxy.close(),
  };
}
