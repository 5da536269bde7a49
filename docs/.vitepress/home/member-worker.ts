import { join } from '@doyen/core/tabs';
import { replicated } from '@doyen/room/replicated';
import type { Command, Report } from './protocol.ts';

addEventListener('message', ({ data }: MessageEvent<Command>) => {
  if (data.type === 'join') run(data).catch(fail);
});

async function run({ cluster, id, initialCount }: Command & { type: 'join' }): Promise<void> {
  const node = await join({ cluster, id });
  node.addEventListener('fault', ({ code, message }) => {
    if (code.startsWith('storage-')) fail(message);
  });
  const initial = { count: initialCount };
  const counter = replicated(node, 'counter', initial, {
    actions: { add: (draft) => ++draft.count },
    overwrite: ['add'],
  });
  await counter.ready();

  const update = () => {
    const { epoch, current } = node.leadership;
    const isLeader = current?.instance === node.instance;
    report({ type: 'update', count: counter.value.count, epoch, isLeader });
  };
  counter.subscribe(update);
  node.leadership.addEventListener('change', update);
  update();

  addEventListener('message', ({ data }: MessageEvent<Command>) => {
    if (data.type === 'hang') hang(data.durationMs);
    else if (data.type === 'leave') node.leave().then(() => report({ type: 'left' }), fail);
    else if (data.type === 'add') {
      counter.actions.add().catch((error) => {
        if (error.code !== 'left') fail(error);
      });
    }
  });
}

function hang(durationMs: number): void {
  const end = performance.now() + durationMs;
  while (performance.now() < end);
  report({ type: 'resumed' });
}

function fail(error: unknown): void {
  report({ type: 'failed', message: String(error) });
}

function report(message: Report): void {
  postMessage(message);
}
