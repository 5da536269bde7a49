import type { SimNode } from '../packages/core/src/testing/simulator/sim-node.ts';
import type { Simulation } from '../packages/core/src/testing/simulator/simulate.ts';

/** Gives members a job that runs until its term ends, and records each run. */
export class JobLog {
  /** The id of the member behind each run since `forget()`, in order. */
  readonly starts: string[] = [];
  /** The runs that started while another was running on a member that was awake. */
  readonly overlaps: string[] = [];
  readonly #running = new Set<SimNode>();

  /** Pass this to `simulate()` as `started`. */
  readonly employ = (node: SimNode, sim: Simulation): void => {
    const work = ({ signal }: { readonly signal: AbortSignal }) => this.record(node, sim, signal);
    // The call ends with the node, and the reason does not matter here.
    node.leadership.lead(work).catch(() => undefined);
  };

  /** Records a run that lasts until `signal` aborts. */
  record(node: SimNode, sim: Simulation, signal: AbortSignal): void {
    const rivals = this.runners(sim).filter((id) => sim.awake.includes(id));
    if (rivals.length > 0) this.overlaps.push(`${node.id} started beside ${rivals.join(' and ')}`);

    this.starts.push(node.id);
    this.#running.add(node);
    signal.addEventListener('abort', () => this.#running.delete(node));
  }

  forget(): void {
    this.starts.length = 0;
    this.overlaps.length = 0;
  }

  /** The ids of the members that are running the job, including paused ones. */
  runners(sim: Simulation): string[] {
    return sim.running.filter((id) => this.#running.has(sim.node(id)));
  }
}

/** How a busy member spends its time. */
export interface Rhythm {
  readonly blockMs: number;
  readonly breakMs: number;
}

/** Blocks members together, `count` times in a row. Resolves after the last break. */
export async function block(
  sim: Simulation,
  ids: readonly string[],
  { blockMs, breakMs }: Rhythm,
  count: number,
): Promise<void> {
  const stop = keepBlocking(sim, ids, { blockMs, breakMs });
  await sim.run(count * (blockMs + breakMs) - 1);
  stop();
}

/** Blocks members together, again and again. Returns a function that ends this immediately. */
export function keepBlocking(
  sim: Simulation,
  ids: readonly string[],
  { blockMs, breakMs }: Rhythm,
): () => void {
  const stopping = new AbortController();
  const { signal } = stopping;
  const running = () => ids.filter((id) => sim.running.includes(id));
  const resume = () => {
    for (const id of running()) sim.resume(id);
  };

  const loop = async () => {
    while (true) {
      for (const id of running()) sim.pause(id);
      await sim.sleep(blockMs, { signal });
      resume();
      await sim.sleep(breakMs, { signal });
    }
  };
  loop().catch((error) => {
    if (!signal.aborted) throw error;
  });

  return () => {
    stopping.abort();
    resume();
  };
}
