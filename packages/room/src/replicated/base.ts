// The parts of the core that protocol/, transfer/ and value/ may use. Those folders do no I/O, but
// the core's entry points also export timers, sockets and storage, so the import rules keep them
// from using these directly. Add only types, constants and pure functions.
export type { ChangeReason, FaultCode, Member } from '@doyen/core';
export {
  byteLength,
  CONNECT_STEP_MS,
  checkValue,
  concat,
  DoyenError,
  deserializeThrown,
  formatValue,
  hasMethods,
  isPlausibleEpoch,
  isPoison,
  MAX_REDIAL_MS,
  type Rule,
  SERVER_ID,
  serializeThrown,
  shortHash,
  type Thrown,
} from '@doyen/core/internal';
