import { blockFor } from '../../../../../../test-support/in-page/block.ts';
import { join } from '../../../../src/engines/tabs/index.ts';
import { service } from '../../../../src/features/service/index.ts';
import { state } from '../../../../src/features/service/state.ts';
import type { Term } from '../../../../src/index.ts';

/** Spins only for short times, which a request cannot measure precisely. */
function block(ms: number): void {
  if (ms >= 1000) {
    blockFor(ms);
    return;
  }

  const end = performance.now() + ms;
  while (performance.now() < end);
}

/** Any tab can post a module, but a tab in another agent cluster cannot deserialize it. */
function createModule(): WebAssembly.Module {
  return new WebAssembly.Module(Uint8Array.of(0, 0x61, 0x73, 0x6d, 1, 0, 0, 0));
}

async function start(options: { id: string; hangTimeoutMs?: number }) {
  const node = await join({ cluster: 'service', ...options });
  const count = state(node, 'count', 0);
  /** The calls that this tab has executed. */
  const executed: string[] = [];
  const factory = (term: Term) => ({
    add(amount: number) {
      count.set(term, count.value + amount);
      return count.value;
    },
    work({ key, blockMs = 0 }: { key: string; blockMs?: number }) {
      executed.push(key);
      block(blockMs);
      return node.id;
    },
    compile() {
      executed.push('compile');
      return createModule();
    },
    instantiate(_module: WebAssembly.Module) {
      executed.push('instantiate');
    },
  });
  const api = service(node, 'jobs', factory, { idempotent: ['compile', 'instantiate'] });

  /** Calls from four concurrent loops. Returns a function that stops and reports the results. */
  function startLoad() {
    const keys: string[] = [];
    const errors: string[] = [];
    let isRunning = true;
    const loops = Array.from({ length: 4 }, async () => {
      while (isRunning) {
        const key = `${node.id} ${keys.length}`;
        keys.push(key);
        await Promise.all([api.work({ key }), api.add(1)]).catch((error) =>
          errors.push(`${key}: ${error}`),
        );
        await new Promise((resolve) => setTimeout(resolve));
      }
    });
    return async () => {
      isRunning = false;
      await Promise.all(loops);
      return { keys, errors };
    };
  }

  const member = { node, count, api, executed, startLoad };
  Object.assign(globalThis, { member });
  return member;
}

const app = { start, block, createModule };
Object.assign(globalThis, { app });

export type App = typeof app;
export type Member = Awaited<ReturnType<typeof start>>;
