import type { Lifecycle } from '../../src/base/link.ts';
import { createNode } from '../../src/engines/mesh/join.ts';
import type { MeshNode } from '../../src/engines/mesh/mesh-node.ts';
import type { JoinOptions } from '../../src/engines/mesh/options.ts';
import { resolveOptions } from '../../src/engines/mesh/options.ts';
import type { Platform } from '../../src/platform/platform.ts';
import { type FaultyTransport, faults } from '../../src/testing/faults.ts';
import { MemoryNetwork, memory } from '../../src/transport/memory.ts';
import { VirtualPlatform } from './virtual-platform.ts';

/** A node with controls for injecting faults. */
export interface TestNode {
  readonly node: MeshNode;
  readonly transport: FaultyTransport;
  /** Emits a page lifecycle event. */
  report(kind: Lifecycle): void;
}

/** Real nodes on one memory network and one virtual clock. */
export class MemoryCluster {
  readonly platform = new VirtualPlatform();
  readonly #network = new MemoryNetwork();

  add(id: string, options: Partial<JoinOptions> = {}): TestNode {
    const transport = faults(memory({ network: this.#network }));
    const { platform } = this;
    const page = new VirtualPlatform();
    const surroundings: Platform = {
      now: () => platform.now(),
      wallNow: () => platform.wallNow(),
      random: () => platform.random(),
      timer: (callback, delayMs) => platform.timer(callback, delayMs),
      alarm: (callback, delayMs) => platform.alarm(callback, delayMs),
      nextTask: (callback) => platform.nextTask(callback),
      watchLifecycle: (listener, signal) => page.watchLifecycle(listener, signal),
    };
    const resolved = resolveOptions({ cluster: 'test', id, transport, ...options });
    const node = createNode(resolved, surroundings);
    return { node, transport, report: (kind) => page.report(kind) };
  }

  pass(ms: number): Promise<void> {
    return this.platform.pass(ms);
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
