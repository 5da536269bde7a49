import type { Aedes } from 'aedes';
import { parser } from 'mqtt-packet';

/** Records the messages that a broker writes to its clients' connections, in order. */
export function recordDeliveries(broker: Aedes, record: (text: string) => void) {
  broker.on('client', ({ conn }) => {
    const packets = parser().on('packet', (packet) => {
      if (packet.cmd === 'publish') record(packet.payload.toString());
    });
    conn.write = new Proxy(conn.write, {
      apply(write, _, args) {
        packets.parse(Buffer.from(args[0]));
        return Reflect.apply(write, conn, args);
      },
    });
  });
}
