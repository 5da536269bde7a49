/**
 * Syncs Yjs documents across tabs and devices.
 *
 * @packageDocumentation
 */
export type { ProviderFault, ProviderFaultCode } from './common/fault.ts';
export type { ProviderOptions } from './common/options.ts';
export { type DoyenProvider, doyenProvider, type ProviderEvents, type Status } from './provider.ts';
export {
  type NodeSocketOptions,
  sharedSocket,
  type TabsSocketOptions,
} from './socket/shared-socket.ts';
