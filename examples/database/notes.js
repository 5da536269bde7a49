import { service, state } from '@doyen/core/service';
import { join } from '@doyen/core/tabs';

/** Opens the shared notes. Read `notes.value` or subscribe, and write with `database.add()`. */
export async function openNotes() {
  const node = await join({ cluster: 'notes', candidate: false });
  let worker;
  let name;
  const startWorker = () => {
    worker?.terminate();
    name = crypto.randomUUID();
    worker = new Worker(new URL('./worker.js', import.meta.url), { type: 'module', name });
  };
  startWorker();
  node.leadership.addEventListener('change', ({ previous }) => {
    // The worker lost leadership and may be hung. Terminating it unlocks the files.
    if (previous?.id === name) startWorker();
  });
  const database = service(node, 'notes', null, { retry: ['add'] });
  return { node, database, notes: state(node, 'notes', []) };
}
