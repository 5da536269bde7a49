/**
 * A cluster simulator, fault injection, and contract tests for transports, stores and fences.
 *
 * @packageDocumentation
 */
export { type FenceContractOptions, fenceContract } from './contracts/fence-contract.ts';
export { type JournalContractOptions, journalContract } from './contracts/journal-contract.ts';
export { type StoreContractOptions, storeContract } from './contracts/store-contract.ts';
export {
  type TransportContractOptions,
  transportContract,
} from './contracts/transport-contract.ts';
export { fakeTabs } from './fake-tabs/fake-tabs.ts';
export type { FakeTab, FakeTabs } from './fake-tabs/types.ts';
export { type FaultyTransport, faults } from './faults.ts';
export type { SimNode, SimNodeOptions } from './simulator/sim-node.ts';
export type { SimulateOptions } from './simulator/simulate.ts';
export { type Simulation, SimulationError, simulate } from './simulator/simulate.ts';
