import type { DoyenNode } from '../../../node/node.ts';
import type { Saved } from '../protocol/snapshot.ts';

export interface Copies {
  load(): Promise<void>;
  take(isEligible: (page: string, saved: Saved) => boolean): Saved[];
  save(saved: Saved): Promise<void>;
  close(): void;
  forget(): Promise<void>;
}

export interface CopiesOptions {
  onFailure(code: 'storage-failed' | 'storage-corrupt', cause: unknown): void;
  onLoaded(): void;
}

/** Returns `null` if the node has nowhere to save. */
export function openCopies(
  _node: DoyenNode,
  _name: string,
  _options: CopiesOptions,
): Copies | null {
  return null;
}
