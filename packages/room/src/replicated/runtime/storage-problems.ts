// What the application is told when a state's storage fails.
import { formatValue } from '@doyen/core/internal';
import type { StorageFailure } from './storage.ts';

export interface StorageProblem {
  readonly code: StorageFailure;
  readonly message: string;
  readonly cause: unknown;
}

export function journalProblem(
  { name, isServer }: { readonly name: string; readonly isServer: boolean },
  code: StorageFailure,
  cause: unknown,
): StorageProblem {
  // On a server, the state's name would not help, because it is the same in every room. The
  // server identifies the room when it reports the error.
  const owner = isServer ? 'this room' : formatValue(name);
  const repair = isServer
    ? 'Restore the room from a backup, or call deleteRoom(roomId, { refill: true }) and let a visitor whom you trust restore it from their copy.'
    : 'Inspect it, then delete it and restart the node.';
  const problem = {
    'storage-failed': 'failed and will be retried. Check that the storage is not full or blocked.',
    'storage-corrupt': `is damaged and was left untouched. ${repair}`,
    'outdated-version': 'cannot be opened.',
  }[code];
  return { code, message: `The journal of ${owner} ${problem} ${String(cause)}`, cause };
}

export function copyProblem(
  name: string,
  code: 'storage-failed' | 'storage-corrupt',
  cause: unknown,
): StorageProblem {
  const problem =
    code === 'storage-failed'
      ? 'cannot be read or written, so the state continues in memory and may not survive a reload'
      : 'is damaged, so the state continues without it. It is replaced once this page has work to save';
  const message = `This device's copy of ${formatValue(name)} ${problem}. ${String(cause)}`;
  return { code, message, cause };
}

export function temporaryUserProblem(name: string, cause: unknown): StorageProblem {
  const message = `This browser's id cannot be read or stored, so this page has a temporary user in ${formatValue(name)}, which its other tabs and reloads do not share. Pass the user option to keep one without storage. ${String(cause)}`;
  return { code: 'storage-failed', message, cause };
}
