/**
 * A Yjs provider for many tabs and devices with one connection to the server.
 *
 * @packageDocumentation
 */
export type { ProviderFault, ProviderFaultCode } from './common/fault.ts';
export type { ProviderOptions } from './common/options.ts';
export type { Status } from './common/status.ts';
export { type DoyenProvider, doyenProvider, type ProviderEvents } from './provider.ts';
export {
  type NodeSocketOptions,
  sharedSocket,
  type TabsSocketOptions,
} from './socket/shared-socket.ts';
