import { sharedNodes } from '@doyen/core/devtools';

/**
 * Returns a function that makes the leading tab reload without warning. This tab has to stay to
 * finish its inserts, so if it leads, it steps down instead, which terminates its worker.
 */
export function createKillSwitch(name: string): () => void {
  const channel = new BroadcastChannel(`kill/${name}`);
  channel.onmessage = () => {
    if (sharedNodes()[0]?.leadership.isSelf) location.reload();
  };
  return () => {
    const leadership = sharedNodes()[0]?.leadership;
    if (!leadership?.isSelf) return channel.postMessage(null);
    leadership.addEventListener('change', () => leadership.setCandidacy(true), { once: true });
    leadership.setCandidacy(false);
  };
}
