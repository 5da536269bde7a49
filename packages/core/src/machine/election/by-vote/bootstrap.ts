import { violation, wake } from '../../context.ts';
import { membersOf } from '../../members/roster.ts';
import type { View } from '../../members/view.ts';
import type { ConfigMessage, IntroduceMessage } from './ballot-message.ts';
import type { DurableVoter } from './durable-voter.ts';
import type { QuorumSettings } from './settings.ts';
import { hasVoter, type Voter } from './voter-config.ts';
import type { VoterMessages } from './voter-messages.ts';
import type { VoterState } from './voter-state.ts';

interface BootstrapParts {
  readonly view: View;
  readonly settings: QuorumSettings;
  readonly messages: VoterMessages;
  readonly durable: DurableVoter;
}

/**
 * How the first voters begin (Q0). The founder with the lowest id waits until all founders have said that
 * they have no config, and then writes the first one. No founder votes before it knows that all have stored
 * it. A founder that misses others waits for them, and never begins without them.
 */
export class Bootstrap {
  readonly #parts: BootstrapParts;
  /** The last message of each other founder, and the instance that sent it, by the founder's id. */
  readonly #lastMessages = new Map<
    string,
    [message: IntroduceMessage | ConfigMessage, from: string]
  >();
  #sentAt = -Infinity;
  #askedSince: number | null = null;

  constructor(parts: BootstrapParts) {
    this.#parts = parts;
  }

  /** The roster has changed, or the store has answered: this node sends its founding messages again at once. */
  expedite(): void {
    this.#sentAt = -Infinity;
    wake(this.#parts.view);
  }

  /** Tells all members which config this node has stored: most of them get no beats. */
  broadcast(): void {
    const { durable, messages } = this.#parts;
    if (durable.voterState) messages.broadcast(this.#message(durable.voterState, false));
  }

  receive(message: IntroduceMessage | ConfigMessage, from: string): void {
    const { durable, messages, settings } = this.#parts;
    const { voterState } = durable;
    // While this node still writes its config it does not answer, as a crash could lose the config; the
    // founder asks again.
    if (!voterState || voterState.isStoring) return;
    if (message.wantsAnswer) messages.send(from, this.#message(voterState, false));
    const { id } = message.voter;
    if (!settings.voters.includes(id)) return;
    if (message.type === 'config') {
      if (message.isComplete) durable.markBootstrapped();
    } else if (voterState.record.config === null && !this.#agrees(message)) return;
    this.#lastMessages.set(id, [message, from]);
  }

  /** Whether another founder was told of the same founders; an observer names none. */
  #agrees({ voter, founders }: IntroduceMessage): boolean {
    const own = this.#parts.settings.voters;
    if (founders.length === 0 || founders.join('\n') === own.join('\n')) return true;
    const detail = `${voter.id} founds with ${founders.join(', ')}, and this node with ${own.join(', ')}`;
    violation(this.#parts.view, '', 'Q0', detail);
    return false;
  }

  /** Does the next step, once all other founders have taken the one before; else asks them again. */
  poll(now: number): void {
    const { durable, settings, view, messages } = this.#parts;
    const { voterState, role } = durable;
    if (role !== 'founding' || !voterState || voterState.isStoring || !view.isSettled) return;
    const { config } = voterState.record;
    const ids = config?.voters.map(({ id }) => id) ?? settings.voters;
    const voters = ids.map((id) => this.#voterOf(id, voterState));
    const isAlone = config !== null || this.#isAlone(now);
    if (isAlone && voters.every((voter) => voter !== null)) {
      if (config) durable.markBootstrapped();
      // The founder with the lowest id writes the config; but all ask, as any may have lost its storage.
      else if (ids[0] === voterState.self.id) this.#writeInitialConfig(voters);
      return;
    }
    if (now >= this.#sentAt + RETRY_MS) {
      this.#sentAt = now;
      const missing = ids.filter((_, index) => voters[index] === null);
      const asked = isAlone ? missing : membersOf(view).map(({ id }) => id);
      for (const id of asked) messages.sendTo(id, this.#message(voterState, true));
    }
    wake(view, this.#sentAt + RETRY_MS);
  }

  /** A founder that has taken the last step; `null` for one that has not, or is not there to take the next. */
  #voterOf(id: string, { self, record }: VoterState): Voter | null {
    if (id === self.id) return self;
    const [message, from] = this.#lastMessages.get(id) ?? [];
    if (!message) return null;
    const { voter } = message;
    if (record.config) {
      return message.type === 'config' && hasVoter(record.config, voter) ? voter : null;
    }
    const isThere = this.#parts.view.alive.get(id)?.instance === from;
    return message.type === 'introduce' && isThere ? voter : null;
  }

  /** Writes the first config. The founders are in the order of their ids. */
  #writeInitialConfig(founders: readonly Voter[]): void {
    const { view, durable } = this.#parts;
    const { random } = view.options;
    // This name tells the founding from every other one.
    const group = `${random()} ${random()}`;
    const voters = founders.map(({ id, storageId }) => ({ id, storageId }));
    durable.adoptConfig(group, { epoch: 0, version: 1, voters });
  }

  /**
   * Whether no member knows of earlier voters. If a node has led, there were voters, and this founder has
   * lost its storage: it asks all members, and gives them time to answer.
   */
  #isAlone(now: number): boolean {
    if (!this.#parts.view.claim) return true;
    this.#askedSince ??= now;
    return now >= this.#askedSince + ANSWER_MS;
  }

  /** Says which config this node has stored or, without one, that it has a storage. */
  #message({ self, record }: VoterState, wantsAnswer: boolean): IntroduceMessage | ConfigMessage {
    const { durable, settings } = this.#parts;
    const { group, config } = record;
    if (config) {
      const isComplete = durable.isBootstrapped;
      return { type: 'config', group, voter: self, config, isComplete, wantsAnswer };
    }
    const founders = settings.voters.includes(self.id) ? settings.voters : [];
    return { type: 'introduce', voter: self, founders, wantsAnswer };
  }
}

/** Founders start at different times, and questions get lost. */
const RETRY_MS = 500;
/** Members admit and answer a node that starts again under its id within some two seconds. */
const ANSWER_MS = 3000;
