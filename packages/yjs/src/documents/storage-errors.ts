// The texts of `storageError`.
import { formatValue } from '@doyen/core/internal';
import { MAX_DOCUMENT_BYTES } from './limits.ts';

/** It includes the error's name, because a `QuotaExceededError` can have an empty message. */
export const failedTo = (action: 'read' | 'store', cause: unknown): string =>
  `Could not ${action} documents on this device: ${String(cause)}`;

export const damaged = (name: string): string =>
  `Part of this device's copy of ${formatValue(name)} is damaged, and was skipped. Once the rest is uploaded, remove() the copy to download it again.`;

export const tooLarge = (name: string): string =>
  `${formatValue(name)} exceeds the limit of ${MAX_DOCUMENT_BYTES / 2 ** 20} MiB, so it stays on this device without syncing. Delete some of its content.`;

export const timedOut = (name: string): string =>
  `The transfer of ${formatValue(name)} has timed out, and will be retried. If that keeps happening, the document is too large for this connection.`;
