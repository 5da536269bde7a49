import type { CallContext } from '../../../../src/features/service/index.ts';
import type { Term } from '../../../../src/index.ts';
import type { Member } from './member.ts';
import { injects } from './plan.ts';

/** Both services have the same methods, but only the factory of `flaky` fails or hangs. */
export const SERVICES = ['stable', 'flaky'] as const;
export type ServiceName = (typeof SERVICES)[number];

export interface Request {
  readonly caller: string;
  readonly sequence: number;
}

export interface Range {
  readonly key: string;
  readonly from: number;
  readonly to: number;
}

export type Methods = ReturnType<typeof createMethods>;

export function keyOf({ caller, sequence }: Request): string {
  return `${caller}#${sequence}`;
}

export async function runFactory(
  member: Member,
  name: ServiceName,
  term: Term,
  fail: () => void,
): Promise<Methods> {
  await connect(member, term, fail);
  const behavior = chooseBehavior(member, name);
  member.log(`open ${name} in epoch ${term.epoch}: ${behavior}`);
  member.world.history.cover(`factory ${behavior}`);
  if (behavior === 'slow') await member.sleep(100, name === 'flaky' ? 12_000 : 1500);
  if (behavior === 'hanging') await new Promise(() => undefined);
  if (behavior === 'failing') {
    const error = Object.assign(new Error('The factory failed'), { code: 'factory-error' });
    if (!term.signal.aborted) expectFault(member, term, error);
    throw error;
  }
  return createMethods(member, term);
}

/** A handover can close the service before the rejection is handled, which makes it moot (L5). */
function expectFault({ expectedFaults, world }: Member, { signal }: Term, error: Error): void {
  if (expectedFaults.has('service-failed')) return;
  expectedFaults.add('service-failed');

  const thrownAt = world.sim.now;
  signal.addEventListener('abort', () => {
    const isMoot = signal.reason !== error && world.sim.now === thrownAt;
    if (isMoot) expectedFaults.delete('service-failed');
  });
}

/** Like a socket, it reports both a refused and a dropped connection with `fail()`. */
async function connect(member: Member, { signal }: Term, fail: () => void): Promise<void> {
  const { history, plan } = member.world;
  if (!injects(plan, 'outages')) return;
  // The news reaches a paused node only once it resumes.
  const drop = () => void member.sleep(1, 50).then(() => signal.aborted || fail());
  history.connections.add(drop);
  signal.addEventListener('abort', () => history.connections.delete(drop));
  if (!history.isServerDown) return;
  history.cover('connection refused');
  drop();
  await new Promise(() => undefined);
}

function chooseBehavior({ world: { plan, history }, node, rng }: Member, name: ServiceName) {
  if (name === 'flaky' && injects(plan, 'factories')) {
    // n2 never recovers, so progress depends on leadership moving to a healthy member.
    if (node.id === 'n2') return plan.seed % 2 === 0 ? 'failing' : 'hanging';
    if (history.isActive) return rng.pick(['healthy', 'slow', 'failing', 'failing', 'hanging']);
  }
  return history.isActive && rng.chance(0.25) ? 'slow' : 'healthy';
}

function createMethods(member: Member, term: Term) {
  const { history } = member.world;
  const run = Symbol();
  const started = new Set<string>();
  const lastStarted = new Map<string, number>();

  async function execute(request: Request, call: CallContext) {
    const key = keyOf(request);
    member.log(`start ${key}`);
    const last = lastStarted.get(request.caller) ?? 0;
    // A caller that was evicted retries on the same leader, which may have started its later calls.
    if (request.sequence < last && !started.has(key))
      history.fail('order', `${member.name} started ${key} after #${last}`);
    started.add(key);
    lastStarted.set(request.caller, Math.max(last, request.sequence));
    const firstId = history.callIds.get(key) ?? call.id;
    if (firstId !== call.id) history.fail('call-id', `${key} had ${firstId}, then ${call.id}`);
    history.callIds.set(key, call.id);
    if (member.rng.chance(0.5)) await member.sleep(1, 300);
    return { key, write: member.rng.chance(0.3) ? member.write(term) : null };
  }

  return {
    once(request: Request, call: CallContext) {
      const key = keyOf(request);
      if (history.callIds.has(key))
        history.fail('at-most-once', `${key} ran again on ${member.name}`);
      return execute(request, call);
    },
    retried(request: Request, call: CallContext) {
      if (history.callIds.has(keyOf(request))) history.cover('retry');
      return execute(request, call);
    },
    async step(key: string, { scope }: CallContext) {
      member.log(`start a step of ${key}`);
      if (!scope) return history.fail('scope', `${key} has no scope`);
      const first = history.scopes.get(key);
      if (first && first.run !== run) history.fail('scope', `${key} moved to ${member.name}`);
      if (first && first.id !== scope.id) history.fail('scope', `${key} changed its scope id`);
      history.scopes.set(key, { id: scope.id, run });
      if (!scope.signal.aborted) {
        const resource = { name: `the scope of ${key}` };
        member.resources.add(resource);
        scope.signal.addEventListener('abort', () => member.resources.delete(resource));
      }
      await member.sleep(1, 200);
    },
    async *range({ key, from, to }: Range) {
      member.log(`start ${key} at item ${from}`);
      if (from > 0) history.cover('resume');
      const resource = { name: `the generator of ${key}` };
      member.resources.add(resource);
      try {
        // Items come in bursts, so that a short cut can swallow a whole flow-control window.
        for (let item = from; item < to; item += 1) {
          if (member.rng.chance(0.08)) await member.sleep(1, 800);
          yield item;
        }
      } finally {
        member.resources.delete(resource);
      }
    },
  };
}
