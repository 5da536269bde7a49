/**
 * Syncs Yjs documents across tabs and devices.
 *
 * @packageDocumentation
 */
export type { ProviderFault, ProviderFaultCode } from './provider/fault.ts';
export type { ProviderOptions } from './provider/options.ts';
export {
  type DoyenProvider,
  doyenProvider,
  type ProviderEvents,
  type Status,
} from './provider/provider.ts';
export {
  type NodeSocketOptions,
  sharedSocket,
  type TabsSocketOptions,
} from './socket/shared-socket.ts';
