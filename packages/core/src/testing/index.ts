/**
 * A cluster simulator, fault injection, and contract tests for transports, stores and fences.
 *
 * @packageDocumentation
 */

export { DoyenError, type DoyenErrorCode } from '../base/error.ts';
export {
  type FenceContractOptions,
  type FenceHarness,
  fenceContract,
} from './contracts/fence-contract.ts';
export {
  type JournalContractOptions,
  type JournalHarness,
  journalContract,
} from './contracts/journal-contract.ts';
export {
  type StoreContractOptions,
  type StoreHarness,
  storeContract,
} from './contracts/store-contract.ts';
export {
  type TransportContractOptions,
  type TransportHarness,
  transportContract,
} from './contracts/transport-contract.ts';
export { fakeTabs } from './fake-tabs/fake-tabs.ts';
export type { FakeTab, FakeTabs } from './fake-tabs/types.ts';
export { type FaultyTransport, faults } from './faults.ts';
export type { SimEvent, SimNode, SimNodeOptions } from './simulator/sim-node.ts';
export type { SimulateOptions } from './simulator/simulate.ts';
export { type Simulation, SimulationError, simulate } from './simulator/simulate.ts';
