import { DoyenError } from '../../../../src/base/error.ts';
import { createProxy, ServiceHandle } from '../../../../src/features/service/handle.ts';
import { type Service, withLeader } from '../../../../src/features/service/index.ts';
import { keyOf, type Methods, type Request, runFactory, type ServiceName } from './factory.ts';
import { precedes } from './history.ts';
import type { Member } from './member.ts';
import { injects } from './plan.ts';

type Method = 'once' | 'retried';
type Operation = Method | 'stream' | 'resumable' | 'transaction';

/** Defines one service on one member, uses it at random and checks the results. */
export class Caller {
  readonly member: Member;
  readonly name: string;
  readonly #service: ServiceName;
  readonly #api: Service<Methods>;
  readonly #handle: ServiceHandle;
  isClosed = false;
  #sequence = 0;

  constructor(
    member: Member,
    name: ServiceName,
    idempotent: readonly Method[],
    generation: number,
  ) {
    this.member = member;
    this.name = `${member.name}/${name}${generation > 1 ? `.${generation}` : ''}`;
    this.#service = name;
    member.log(`define ${this.name}`);
    const fail = () => this.#handle.fail(new DoyenError('resource-failed', 'Disconnected'));
    this.#handle = new ServiceHandle(member.node, {
      name,
      factory: (term) => runFactory(member, name, term, fail),
      idempotent,
      openTimeoutMs: 10_000,
    });
    this.#api = createProxy(this.#handle);
  }

  close(): void {
    this.member.log(`close ${this.name}`);
    this.isClosed = true;
    this.#handle.close(new DoyenError('service-closed', 'Closed'));
    void this.call('once').then((outcome) => {
      if (outcome === 'service-closed') return;
      this.member.world.history.fail('outcome', `${this.name} got ${outcome} after it was closed`);
    });
  }

  /**
   * Alternates between bursts, steady traffic and silences long enough for a leader to go quiet.
   */
  async run(): Promise<void> {
    const { rng } = this.member;
    while (this.member.isActive && !this.isClosed) {
      const count = rng.chance(0.08) ? rng.int(2, 10) : 1;
      for (let index = 0; index < count; index += 1) void this.call(rng.pick(['once', 'retried']));
      if (rng.chance(0.1)) void this.#stream(rng.pick(['stream', 'resumable']));
      if (rng.chance(0.05)) void this.#transact();
      await this.member.sleep(1, rng.chance(0.08) ? 6000 : 600);
    }
  }

  call(method: Method): Promise<string> {
    const { world, state } = this.member;
    return this.#track(method, async (request) => {
      const { key, write } = await this.#api[method](request);
      if (key !== keyOf(request)) throw new Error(`received the reply to ${key}`);
      if (write && state && precedes(state.value, write)) {
        const detail = `${key} made write ${write.serial}, but sees write ${state.value.serial}`;
        world.history.fail('read-your-writes', detail);
      }
    });
  }

  #transact(): Promise<string> {
    return this.#track('transaction', (request) =>
      withLeader(this.#api, async (pinned) => {
        for (let step = 0; step < 3; step += 1) {
          await pinned.step(keyOf(request));
          await this.member.sleep(1, 400);
        }
      }),
    );
  }

  #stream(kind: 'stream' | 'resumable'): Promise<string> {
    const { rng, world } = this.member;
    return this.#track(kind, async (request) => {
      const key = keyOf(request);
      const range = { key, from: 0, to: rng.int(0, 50) };
      const breakAt = rng.int(1, 150);
      const resume = (last: number) => ({ ...range, from: last + 1 });
      let next = 0;
      for await (const item of this.#api.range(range, kind === 'resumable' ? { resume } : {})) {
        if (item !== next) world.history.fail('stream', `${key} got item ${item}, not ${next}`);
        next = item + 1;
        if (next === breakAt) return;
        if (rng.chance(0.05)) await this.member.sleep(1, 1000);
      }
      if (next !== range.to) world.history.fail('stream', `${key} ended at ${next} of ${range.to}`);
    });
  }

  /** Runs an operation and resolves with `ok` or its error code. */
  async #track(operation: Operation, run: (request: Request) => Promise<void>): Promise<string> {
    const { pending, world } = this.member;
    this.#sequence += 1;
    const request = { caller: this.name, sequence: this.#sequence };
    const label = `${keyOf(request)} (${operation})`;
    this.member.log(`call ${label}`);
    pending.add(label);
    const outcome: string = await run(request).then(
      () => 'ok',
      (error) => {
        if (!this.#mayFail(operation, error?.code))
          world.history.fail('outcome', `${label} rejected: ${error}`);
        return error?.code ?? String(error);
      },
    );
    pending.delete(label);
    this.member.log(`end ${label}: ${outcome}`);
    world.history.cover(`${operation} ${outcome}`);
    return outcome;
  }

  /** Whether the faults in this schedule justify an error. */
  #mayFail(operation: Operation, code: unknown): boolean {
    const { plan } = this.member.world;
    const isFlaky = this.#service === 'flaky' && injects(plan, 'factories');
    // An outage interrupts ordinary calls, but never a subscription.
    if (plan.profile === 'outages' && operation === 'resumable') return false;
    // A broken factory causes only planned handovers, which must not disturb the other service.
    const isDisrupted = plan.profile !== 'handovers' && plan.profile !== 'factories';
    switch (code) {
      case 'interrupted':
        return isDisrupted || operation === 'stream' || operation === 'transaction';
      case 'timeout':
        return isDisrupted || isFlaky;
      case 'factory-error':
        return isFlaky && operation !== 'resumable';
      case 'resource-failed':
        return injects(plan, 'outages') && operation === 'stream';
      case 'not-found':
        return injects(plan, 'registration');
      case 'service-closed':
        return this.isClosed;
      case 'left':
        return !this.member.isAlive;
      default:
        return false;
    }
  }
}
