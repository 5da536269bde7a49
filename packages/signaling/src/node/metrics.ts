import type { Effect, HubMetrics } from '../hub/hub.ts';
import { CLOSE_CODES, isRefusal, REFUSAL_REASONS } from '../protocol/closing.ts';
import { ERROR_CODES } from '../protocol/protocol.ts';

// Each of several instances counts the rooms that it holds, with their sockets at all instances.
const GAUGES: Readonly<Record<keyof HubMetrics, string>> = {
  sockets: 'Open sockets to the rooms that this server holds.',
  pending: 'Open sockets that have not been let into their room yet.',
  rooms: 'Rooms with members that this server holds.',
  members: 'Members of the rooms that this server holds, those included that are away.',
  away: 'Members that have lost their socket and may still come back.',
  addresses:
    'Network addresses, and users named by authorize, that are remembered for their limits.',
};

/** Why a server refuses a client that has no socket yet. */
const EARLY_REFUSALS = ['no such room', 'late request', 'too many connections'] as const;

/** `type` and `code` are the first fields of a message. Parsing all of it would cost more than sending it. */
const HEAD = /^\{"type":"(\w+)"(?:,"code":"(\w+)")?/;

/** Counts what a server does, without any address, room or content. */
export class Metrics {
  #joins = 0;
  #signals = 0;
  #receivedBytes = 0;
  readonly #errors = new Tally('code', ERROR_CODES);
  readonly #closes = new Tally('code', CLOSE_CODES);
  readonly #refusals = new Tally('reason', [...EARLY_REFUSALS, ...REFUSAL_REASONS]);

  /** Counts an effect that the server carries out. */
  count(effect: Effect<unknown>): void {
    if (effect.type === 'close') {
      this.#closes.add(effect.code);
      // `refuse()` has counted it before, since a client may go before the server answers its `hello`.
      const isCounted = effect.reason === 'unauthorized';
      if (isRefusal(effect) && !isCounted) this.#refusals.add(effect.reason);
    }
    if (effect.type !== 'send') return;
    const [, type, code = ''] = HEAD.exec(effect.text) ?? [];
    if (type === 'ready') this.#joins += 1;
    else if (type === 'signal') this.#signals += 1;
    else if (type === 'error') this.#errors.add(code);
  }

  /** Counts a client that the server refuses before it has a socket, or before it gets the answer. */
  refuse(reason: (typeof EARLY_REFUSALS)[number] | 'overloaded' | 'unauthorized'): void {
    this.#refusals.add(reason);
  }

  receive(bytes: number): void {
    this.#receivedBytes += bytes;
  }

  /** All counts, and those of the live state, in the text format of Prometheus. */
  text(state: HubMetrics): string {
    const gauges = Object.entries(GAUGES).map(([name, help]) =>
      family({ name, type: 'gauge', help, value: state[name as keyof HubMetrics] }),
    );
    const counters = [
      ['joins', 'Times that a client entered a room, or came back to it.', this.#joins],
      ['signals', 'Signals passed on.', this.#signals],
      ['received_bytes', 'Bytes of the messages that clients sent.', this.#receivedBytes],
      ['errors', 'Messages answered with an error, by its code.', this.#errors],
      ['closes', 'Sockets that the server has closed, by close code.', this.#closes],
      ['refusals', 'Clients that the server has turned away, by reason.', this.#refusals],
    ] as const;
    const totals = counters.map(([name, help, value]) =>
      family({ name: `${name}_total`, type: 'counter', help, value }),
    );
    return [...gauges, ...totals].join('');
  }
}

/** Counts for each value of a label, such as each close code. */
class Tally {
  readonly #label: string;
  readonly #counts: Map<string | number, number>;

  /** Prometheus sees the first event as an increase only if its count was there before, as 0. */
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

/** One metric: a number, or one for each value of a label. */
function family({
  name,
  type,
  help,
  value,
}: {
  name: string;
  type: 'gauge' | 'counter';
  help: string;
  value: number | Tally;
}): string {
  const full = `doyen_signaling_${name}`;
  const samples = typeof value === 'number' ? [`${full} ${value}`] : value.samples(full);
  return [`# HELP ${full} ${help}`, `# TYPE ${full} ${type}`, ...samples, ''].join('\n');
}
