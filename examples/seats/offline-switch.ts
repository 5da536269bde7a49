// Lets an example cut its own network. An application needs none of this.
import type { Transport } from '@doyen/core';

export const network = { isOffline: false };

/** Makes a transport silently lose every message while `network.isOffline` is set. */
export function withOfflineSwitch(transport: Transport): Transport {
  const start = transport.start.bind(transport);
  const send = transport.send.bind(transport);
  // Changed in place, so that its timer and redelivery keep working.
  transport.start = (handler, options) =>
    start(
      { ...handler, message: (peer, bytes) => network.isOffline || handler.message(peer, bytes) },
      options,
    );
  transport.send = (peer, bytes, lane) => (network.isOffline ? 'sent' : send(peer, bytes, lane));
  return transport;
}
