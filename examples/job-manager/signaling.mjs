// The signaling server. Workers only need it to establish their connections.
import { createSignalingServer } from '@doyen/signaling/node';

const { url } = await createSignalingServer().listen();
process.send?.({ type: 'listening', url });
process.once('disconnect', () => process.exit());
