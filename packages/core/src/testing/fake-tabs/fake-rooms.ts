import { join } from '../../engines/mesh/join.ts';
import type { MeshNode } from '../../engines/mesh/mesh-node.ts';
import type { JoinOptions } from '../../engines/mesh/options.ts';
import { MemoryNetwork, memory } from '../../transport/memory.ts';
import type { Transport } from '../../transport/transport.ts';

/** Links the members of rooms in memory. Each is a device of its own. */
export class FakeRooms {
  readonly #networks = new Map<string | undefined, MemoryNetwork>();
  readonly #nodes: MeshNode[] = [];
  #isClosed = false;

  transport(secret: string | undefined): Transport {
    const network = this.#networks.get(secret) ?? new MemoryNetwork();
    this.#networks.set(secret, network);
    return memory({ network });
  }

  async join(options: JoinOptions): Promise<MeshNode> {
    const node = await join(options);
    this.#nodes.push(node);
    if (this.#isClosed) this.close();
    return node;
  }

  close(): void {
    this.#isClosed = true;
    // Leaving can wait for a timer, which under fake timers would never fire.
    for (const node of this.#nodes.splice(0)) void node.leave();
  }
}
