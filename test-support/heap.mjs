import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Forces garbage collection. Returns the live bytes, including buffers, and the time taken. */
export function heapBytes() {
  const started = performance.now();
  setFlagsFromString('--expose-gc');
  // V8 retains hidden classes for a few collections after their last object is gone.
  for (let turn = 0; turn < 4; turn += 1) runInNewContext('gc')();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return { bytes: heapUsed + arrayBuffers, tookMs: performance.now() - started };
}
