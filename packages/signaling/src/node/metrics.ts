import type { Effect, HubMetrics } from '../hub/hub.ts';
import { CLOSE_CODES, isRefusal, REFUSAL_REASONS } from '../protocol/closing.ts';
import { ERROR_CODES } from '../protocol/protocol.ts';

// Each instance counts the rooms that it owns, including their sockets on other instances.
const GAUGES: Readonly<Record<keyof HubMetrics, string>> = {
  sockets: 'Open sockets to the rooms that this server owns.',
  pending: 'Open sockets that have not joined their room yet.',
  rooms: 'Rooms with members that this server owns.',
  members: 'Members of the rooms that this server owns, including those that are away.',
  away: 'Disconnected members that can still resume.',
  addresses: 'Addresses and users tracked for rate limiting.',
};

/** Reasons for rejecting a client before the WebSocket upgrade. */
const EARLY_REFUSALS = [
  'no such room',
  'no upgrade',
  'late request',
  'too many connections',
] as const;

/**
 * `type` and `code` are the first fields of a message. Parsing all of it would cost more than
 * sending it.
 */
const HEAD = /^\{"type":"(\w+)"(?:,"code":"(\w+)")?/;

/** Server counters. They never include addresses, room ids or message contents. */
export class Metrics {
  #joins = 0;
  #signals = 0;
  #receivedBytes = 0;
  readonly #errors = new LabeledCounter('code', ERROR_CODES);
  readonly #closes = new LabeledCounter('code', CLOSE_CODES);
  readonly #refusals = new LabeledCounter('reason', [...EARLY_REFUSALS, ...REFUSAL_REASONS]);

  /** Counts an executed effect. */
  count(effect: Effect<unknown>): void {
    if (effect.type === 'close') {
      this.#closes.add(effect.code);
      // Already counted by `refuse()`, because the client may disconnect before the delayed
      // response.
      const isCounted = effect.reason === 'unauthorized';
      if (isRefusal(effect) && !isCounted) this.#refusals.add(effect.reason);
    }

    if (effect.type !== 'send') return;
    const [, type, code = ''] = HEAD.exec(effect.text) ?? [];
    if (type === 'ready') this.#joins += 1;
    else if (type === 'signal') this.#signals += 1;
    else if (type === 'error') this.#errors.add(code);
  }

  /** Counts a rejection that has not produced a `close` effect. */
  refuse(reason: (typeof EARLY_REFUSALS)[number] | 'overloaded' | 'unauthorized'): void {
    this.#refusals.add(reason);
  }

  receive(bytes: number): void {
    this.#receivedBytes += bytes;
  }

  /** Renders the counters and gauges in the Prometheus text format. */
  text(state: HubMetrics): string {
    const gauges = Object.entries(GAUGES).map(([name, help]) =>
      family({ name, type: 'gauge', help, value: state[name as keyof HubMetrics] }),
    );

    const counters = [
      ['joins', 'Room joins, including resumed sessions.', this.#joins],
      ['signals', 'Signals relayed.', this.#signals],
      ['received_bytes', 'Bytes of the messages that clients sent.', this.#receivedBytes],
      ['errors', 'Messages answered with an error, by its code.', this.#errors],
      ['closes', 'Sockets that the server has closed, by close code.', this.#closes],
      ['refusals', 'Rejected clients, by reason.', this.#refusals],
    ] as const;
    const totals = counters.map(([name, help, value]) =>
      family({ name: `${name}_total`, type: 'counter', help, value }),
    );

    return [...gauges, ...totals].join('');
  }
}

/** A counter with one label, such as the close code. */
class LabeledCounter {
  readonly #label: string;
  readonly #counts: Map<string | number, number>;

  /** Starts every series at 0, or Prometheus would not see the first event as an increase. */
  constructor(label: string, values: readonly (string | number)[]) {
    this.#label = label;
    this.#counts = new Map(values.map((value) => [value, 0]));
  }

  add(value: string | number): void {
    this.#counts.set(value, (this.#counts.get(value) ?? 0) + 1);
  }

  samples(name: string): string[] {
    return [...this.#counts].map(([value, count]) => `${name}{${this.#label}="${value}"} ${count}`);
  }
}

/** Renders one metric family. */
function family({
  name,
  type,
  help,
  value,
}: {
  name: string;
  type: 'gauge' | 'counter';
  help: string;
  value: number | LabeledCounter;
}): string {
  const full = `doyen_signaling_${name}`;
  const samples = typeof value === 'number' ? [`${full} ${value}`] : value.samples(full);
  return [`# HELP ${full} ${help}`, `# TYPE ${full} ${type}`, ...samples, ''].join('\n');
}
