import {
  type Redeliver,
  Redelivery,
} from '../../../core/src/engines/mesh/machine/members/redelivery.ts';
import { SimTransport } from '../../../core/src/testing/simulator/sim-network.ts';

/**
 * Gives simulated nodes that start from now on the redelivery (M14) that `joinRoom()` gets from
 * `combine()`. Returns a function that undoes this, because test files share a process.
 */
export function enableRedelivery(): () => void {
  const redeliver: Redeliver = (view) => new Redelivery(view);
  Object.assign(SimTransport.prototype, { redeliver });
  return () => void Reflect.deleteProperty(SimTransport.prototype, 'redeliver');
}
