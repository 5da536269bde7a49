import type { Transport } from '../../transport/transport.ts';
import type { MeshNode } from './mesh-node.ts';
import type { JoinOptions } from './options.ts';

/** Set by `fakeTabs()`, to replace the network and the `server` of `joinRoom()`. */
export const roomDouble: {
  current: {
    transport(secret: string | undefined): Transport;
    join(options: JoinOptions): Promise<MeshNode>;
  } | null;
} = { current: null };
