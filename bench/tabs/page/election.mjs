import { wallClock } from '../wall-clock.mjs';
import { contenders } from './contenders.mjs';

/** Runs the contender named in the URL and sends its events to `globalThis.report`. */
async function main() {
  const clock = wallClock();
  // Keep a local log too: reports are lost while a page enters the back/forward cache.
  globalThis.reports = [];
  const emit = (what) => {
    const at = clock();
    globalThis.reports.push([what, at]);
    void globalThis.report(what, at);
  };
  document.addEventListener('freeze', () => emit('frozen'));
  addEventListener('pageshow', ({ persisted }) => persisted && emit('restored'));
  const { contender, cluster } = Object.fromEntries(new URLSearchParams(location.search));
  // Hold a reference to prevent garbage collection.
  globalThis.contender = await contenders[contender](cluster, {
    led: () => emit('leads'),
    lost: () => emit('loses'),
  });
  emit('entered');
}

await main();
