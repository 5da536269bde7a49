import type { Lifecycle } from '../../src/base/link.ts';
import { createNode } from '../../src/engines/mesh/join.ts';
import type { MeshNode } from '../../src/engines/mesh/mesh-node.ts';
import type { JoinOptions } from '../../src/engines/mesh/options.ts';
import { resolveOptions } from '../../src/engines/mesh/options.ts';
import type { Host } from '../../src/platform/host.ts';
import { type FaultyTransport, faults } from '../../src/testing/faults.ts';
import { MemoryNetwork, memory } from '../../src/transport/memory.ts';
import { VirtualHost } from './virtual-host.ts';

/** A node with controls for injecting faults. */
export interface TestNode {
  readonly node: MeshNode;
  readonly transport: FaultyTransport;
  /** Emits a page lifecycle event. */
  report(kind: Lifecycle): void;
}

/** Real nodes on one memory network and one virtual clock. */
export class MemoryCluster {
  readonly host = new VirtualHost();
  readonly #network = new MemoryNetwork();

  add(id: string, options: Partial<JoinOptions> = {}): TestNode {
    const transport = faults(memory({ network: this.#network }));
    const { host } = this;
    const page = new VirtualHost();
    const surroundings: Host = {
      now: () => host.now(),
      wallNow: () => host.wallNow(),
      random: () => host.random(),
      timer: (callback, delayMs) => host.timer(callback, delayMs),
      alarm: (callback, delayMs) => host.alarm(callback, delayMs),
      nextTask: (callback) => host.nextTask(callback),
      watchLifecycle: (listener, signal) => page.watchLifecycle(listener, signal),
    };
    const resolved = resolveOptions({ cluster: 'test', id, transport, ...options });
    const node = createNode(resolved, surroundings);
    return { node, transport, report: (kind) => page.report(kind) };
  }

  pass(ms: number): Promise<void> {
    return this.host.pass(ms);
  }

  /** Starts nodes one second apart, oldest first, and waits for them to connect. */
  async of(...ids: string[]): Promise<TestNode[]> {
    const testNodes: TestNode[] = [];
    for (const id of ids) {
      testNodes.push(this.add(id));
      await this.pass(1000);
    }
    await this.pass(1000);
    return testNodes;
  }
}
