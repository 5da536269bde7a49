/**
 * A cluster simulator, fault injection, and contract tests for transports, stores and fences.
 *
 * @packageDocumentation
 */
export type { ContractSuite } from './contracts/contract-suite.ts';
export {
  type FenceCapabilities,
  type FenceClient,
  type FenceContractOptions,
  type FenceHarness,
  fenceContract,
} from './contracts/fence-contract.ts';
export {
  type JournalCapabilities,
  type JournalContractOptions,
  type JournalHarness,
  journalContract,
} from './contracts/journal-contract.ts';
export {
  type StoreCapabilities,
  type StoreContractOptions,
  type StoreHarness,
  storeContract,
} from './contracts/store-contract.ts';
export {
  type TransportCapabilities,
  type TransportContractOptions,
  type TransportHarness,
  transportContract,
} from './contracts/transport-contract.ts';
export { fakeTabs } from './fake-tabs/fake-tabs.ts';
export type { FakeTab, FakeTabs } from './fake-tabs/types.ts';
export { type FaultyTransport, faults } from './faults.ts';
export type { SimClockFault } from './simulator/sim-clock.ts';
export type { FenceEntry, FenceVerdict, SimFence } from './simulator/sim-fence.ts';
export type { SimNet } from './simulator/sim-net.ts';
export type { SimStats } from './simulator/sim-network.ts';
export type { SimEvent, SimNode, SimNodeOptions } from './simulator/sim-node.ts';
export type { SimStore, StoreFailure } from './simulator/sim-store.ts';
export type { SimulateOptions } from './simulator/simulate.ts';
export { type Simulation, SimulationError, simulate } from './simulator/simulate.ts';
