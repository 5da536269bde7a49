import { PerformanceObserver } from 'node:perf_hooks';
import v8 from 'node:v8';
import { sum } from '../server/shares.ts';

/**
 * Reports the bytes in the old generation: now, and then as each full collection has left them.
 * At any other time, they include garbage. Returns a function that stops the reports.
 */
export function watchLiveHeap(report: (bytes: number) => void): () => void {
  // Another runtime may imitate only a part of Node.
  if (!PerformanceObserver.supportedEntryTypes.includes('gc')) return () => undefined;

  // The observer is called in a later task, when the heap can be full of garbage again. The
  // profiler has the sizes of the right moment, but no callback.
  const profiler = new v8.GCProfiler();
  const observer = new PerformanceObserver(() => {
    const { statistics } = profiler.stop();
    profiler.start();
    const full = statistics.findLast(({ gcType }) => gcType === 'MarkSweepCompact');
    const spaces = full?.afterGC.heapSpaceStatistics.filter(({ spaceName }) => isOld(spaceName));
    if (spaces) report(sum(spaces, ({ spaceUsedSize }) => spaceUsedSize));
  });
  profiler.start();
  observer.observe({ type: 'gc' });

  const spaces = v8.getHeapSpaceStatistics().filter((space) => isOld(space.space_name));
  report(sum(spaces, (space) => space.space_used_size));

  return () => {
    observer.disconnect();
    profiler.stop();
  };
}

const isOld = (spaceName: string): boolean => !spaceName.startsWith('new_');
