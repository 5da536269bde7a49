import { Recorder } from '../../../src/testing/contracts/recorder.ts';
import { Scheduler } from '../../../src/testing/simulator/scheduler.ts';
import { SimClock } from '../../../src/testing/simulator/sim-clock.ts';
import { SimNetwork, type SimTransport } from '../../../src/testing/simulator/sim-network.ts';
import { SimPlatform } from '../../../src/testing/simulator/sim-platform.ts';
import { seededRandom } from '../../../src/testing/simulator/sim-random.ts';

/** A bare simulated transport and its recorded events. */
export interface Station {
  readonly platform: SimPlatform;
  readonly transport: SimTransport;
  readonly recorder: Recorder;
  /** Returns the first byte of each received message. */
  received(): number[];
  /** Sends one byte over the newest link. */
  send(value: number, lane?: 'control' | 'data'): string;
}

/** A simulated network without any node. */
export class NetworkHarness {
  readonly scheduler = new Scheduler();
  readonly closed: string[] = [];
  readonly network = new SimNetwork({
    scheduler: this.scheduler,
    random: seededRandom(1, 1),
    latencyMs: [10, 10],
    watcher: {
      delivered: () => undefined,
      closed: ({ id }) => void this.closed.push(id),
    },
  });

  platform(startAt = this.scheduler.now): SimPlatform {
    const clock = new SimClock(this.scheduler, startAt, 0);
    const random = seededRandom(1, 2);
    return new SimPlatform({
      scheduler: this.scheduler,
      clock,
      random,
      startAt,
      ran: () => undefined,
    });
  }

  station(id: string, { startAt }: { readonly startAt?: number } = {}): Station {
    const platform = this.platform(startAt);
    const transport = this.network.transport(id, platform);
    const recorder = new Recorder();
    const { signal } = new AbortController();
    transport.start(recorder, {
      cluster: 'sim',
      id,
      instance: `${id}@${this.scheduler.now}`,
      signal,
    });
    return {
      platform,
      transport,
      recorder,
      received: () => recorder.of('message').map(({ bytes }) => bytes[0] as number),
      send: (value, lane = 'control') => {
        return transport.send(recorder.links.at(-1) ?? 'none', Uint8Array.of(value), lane);
      },
    };
  }

  /** Advances virtual time. */
  run(ms: number): void {
    const until = this.scheduler.now + ms;
    for (let task = this.scheduler.take(until); task !== null; task = this.scheduler.take(until)) {
      task.run();
    }
    this.scheduler.advanceTo(until);
  }
}
