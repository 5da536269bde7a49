import type { Topology } from '../../node/topology.ts';
import type { Driver } from './driver.ts';
import type { ResolvedOptions } from './options.ts';
import type { Voters } from './voters.ts';

export function topologyOf(
  { election, store, detection }: ResolvedOptions,
  { machine, platform }: Driver,
  voters: Voters,
  scope: () => string,
): Topology {
  if ('elect' in election) {
    return {
      kind: 'quorum',
      device: platform.device,
      store,
      voterIds: () => voters.config?.voters.map(({ id }) => id) ?? [],
      returningIds: () => voters.config?.returning ?? [],
      afterRemoval: (wait) => {
        voters.afterRemoval = wait;
      },
    };
  }

  return {
    kind: 'devices',
    device: platform.device,
    hasStore: store !== undefined,
    journal: store?.journal?.bind(store) ?? platform.deviceJournal,
    scope,
    isLost: (instance) => machine.isLost(instance),
    heartbeatIntervalMs: detection.heartbeatIntervalMs,
    uptime: () => machine.uptime(platform.now()),
    heardAt: (instance) => machine.heardAt(instance, platform.now()),
    onlineAt: () => machine.onlineAt,
    isUnanswered: (instance) => machine.isUnanswered(instance),
    serverRoundTripMs: (instance) => machine.serverRoundTripMs(instance, platform.now()),
    isTrusted: (instance) => machine.isTrusted(instance),
    isUnsteady: () => machine.election.isUnsteady,
    isDiscovering: () => !machine.isDiscovered,
    isConnecting: (instance) => machine.isConnecting(instance),
    isCutOff: () => machine.isCutOff,
    groupByDevice: (deviceOf) => machine.groupByDevice(deviceOf),
  };
}
