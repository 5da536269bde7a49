// Fuzzes random topologies with a member that sends well-formed false records and then leaves.
import { expect, it } from 'vitest';
import { seeds } from '../../../../../../../test-support/fault-schedules/schedule-count.ts';
import { RECORD_STATUSES } from '../../../../../src/engines/mesh/machine/wire/record.ts';
import { seededRandom } from '../../../../../src/testing/simulator/sim-random.ts';
import { record } from '../bench.ts';
import { MachineNetwork } from '../machine-network.ts';

/** Seeded random choices. */
class Dice {
  readonly random: () => number;

  constructor(seed: number) {
    this.random = seededRandom(seed, 0);
  }

  pick<T>(values: readonly T[]): T {
    return values[Math.floor(this.random() * values.length)] as T;
  }
}

/** Builds a connected mesh: each member links to at least one earlier member. */
function mesh(dice: Dice): { network: MachineNetwork; instances: readonly string[] } {
  const network = new MachineNetwork();
  const instances = ['a-1', 'b-1', 'c-1', 'd-1', 'e-1', 'f-1'].slice(0, dice.pick([3, 4, 5, 6]));
  for (const [at, instance] of instances.entries()) {
    network.add(instance.slice(0, 1), instance, 1000 * (at + 1));
    const before = instances.slice(0, at);
    const neighbor = dice.pick(before);
    network.link(instance, ...before.filter((it) => it === neighbor || dice.random() < 0.3));
  }
  network.run(15_000);
  return { network, instances };
}

/** Sends up to four forged records to `to`. */
function lie(network: MachineNetwork, instances: readonly string[], to: string, dice: Dice): void {
  for (let left = dice.pick([1, 2, 3, 4]); left > 0; left--) {
    const instance = dice.pick(instances);
    const id = instance.slice(0, 1);
    const member = network.at(instance).members.find((it) => it.instance === instance);
    const forged = record({
      id,
      instance: dice.pick([instance, instance, instance, `${id}-0`]),
      startedAt: member?.startedAt ?? 0,
      birth: dice.pick([1, 3, 50]),
      incarnation: (member?.incarnation ?? 0) + dice.pick([0, 1, 5, 100]),
      status: dice.pick(['alive', 'alive', ...RECORD_STATUSES]),
      candidate: dice.pick([true, false]),
      claimed: dice.pick([0, 1, 2, 9]),
      yielded: dice.pick([0, 0, 1, 9]),
      nodeCount: dice.pick([0, 1, 9]),
      sideSize: dice.pick([0, 1, 9]),
    });
    network.deliver('liar', to, { type: 'records', records: [forged] });
    network.run(dice.pick([1, 50, 500, 2500]));
  }
}

it('M3, E3, E6: the cluster converges after a lying member leaves', () => {
  for (const seed of seeds(20)) {
    const dice = new Dice(seed);
    const { network, instances } = mesh(dice);
    const to = dice.pick(instances);
    network.addLiar(record({ id: 'liar', instance: 'liar', birth: 50, startedAt: 50_000 }), to);
    lie(network, instances, to, dice);
    network.removeLiar('liar', to);
    network.run(60_000);
    const views = instances.map((instance) => {
      const { leader, epoch, members, state } = network.at(instance);
      return [leader?.instance, epoch, members.length, state];
    });
    const [[leader, epoch] = []] = views;
    expect(instances, `seed ${seed}`).toContain(leader);
    const agreed = instances.map(() => [leader, epoch, instances.length, 'joined']);
    expect(views, `seed ${seed}`).toEqual(agreed);
  }
});
