import type { DoyenNode } from '@doyen/core';
import {
  BOOLEAN,
  byteLength,
  checkRequired,
  hasMethods,
  isName,
  type Rules,
} from '@doyen/core/internal';
import type { Awareness } from 'y-protocols/awareness';

/** Options for {@link doyenProvider}. */
export interface ProviderOptions {
  /** A node from `join()`, or a room's `node`. The document syncs among its cluster's members. */
  readonly node: DoyenNode;
  /** The document name, 1 to 100 bytes. Members that use the same name share the document. */
  readonly room: string;
  /** Whether to connect immediately instead of waiting for `connect()`. @defaultValue true */
  readonly connect?: boolean;
  /** Holds cursors and user names. @defaultValue a new instance, destroyed with the provider */
  readonly awareness?: Awareness;
}

/** Throws a `TypeError` or `RangeError` that names the first invalid option. */
export function checkProviderOptions(options: ProviderOptions, caller: string): void {
  checkRequired(RULES, options, ['node', 'room'], caller);
}

/** Every message carries the name, after one byte for its length. */
const MAX_ROOM_BYTES = 100;

const RULES: Rules<ProviderOptions> = {
  node: { expected: 'a node', isMet: (value) => hasMethods(value, 'channel') },
  room: {
    type: 'string',
    expected: `a string of 1 to ${MAX_ROOM_BYTES} bytes of UTF-8 without control characters`,
    isMet: (value) => isName(value) && byteLength(value) <= MAX_ROOM_BYTES,
  },
  connect: BOOLEAN,
  awareness: { expected: 'an Awareness', isMet: (value) => hasMethods(value, 'getStates') },
};
