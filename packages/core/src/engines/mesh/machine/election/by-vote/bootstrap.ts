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
 * Creates the first voter config (Q0). Once all initial voters report that they have no config, the
 * one with the lowest id writes it. Nobody votes until all have stored it, so bootstrap needs every
 * initial voter.
 */
export class Bootstrap {
  readonly #parts: BootstrapParts;
  /** The latest message from each other initial voter and its sending instance, by id. */
  readonly #lastMessages = new Map<
    string,
    [message: IntroduceMessage | ConfigMessage, from: string]
  >();
  #sentAt = -Infinity;
  #askedSince: number | null = null;

  constructor(parts: BootstrapParts) {
    this.#parts = parts;
  }

  /** Resends bootstrap messages immediately, after a roster change or a completed write. */
  expedite(): void {
    this.#sentAt = -Infinity;
    wake(this.#parts.view);
  }

  /** Announces the stored config to all members, because observers get no heartbeats. */
  broadcast(): void {
    const { durable, messages } = this.#parts;
    if (durable.voterState) messages.broadcast(this.#message(durable.voterState, false));
  }

  receive(message: IntroduceMessage | ConfigMessage, from: string): void {
    const { durable, messages, settings } = this.#parts;
    const { voterState } = durable;
    // Do not reply during a write: a crash could still lose the config. The sender retries.
    if (!voterState || voterState.isStoring) return;

    if (message.wantsAnswer) messages.send(from, this.#message(voterState, false));
    const { id } = message.voter;
    if (!settings.voters.includes(id)) return;
    if (message.type === 'config') {
      if (message.isComplete) durable.markBootstrapped();
    } else if (voterState.record.config === null && !this.#agrees(message)) {
      return;
    }

    this.#lastMessages.set(id, [message, from]);
  }

  /** Whether the sender is configured with the same initial voters. An observer lists none. */
  #agrees({ voter, founders }: IntroduceMessage): boolean {
    const own = this.#parts.settings.voters;
    if (founders.length === 0 || founders.join('\n') === own.join('\n')) return true;
    const detail = `${voter.id} lists the voters ${founders.join(', ')}, but this node lists ${own.join(', ')}`;
    violation(this.#parts.view, '', 'Q0', detail);
    return false;
  }

  /**
   * Advances once all initial voters have completed the previous step, and otherwise asks them
   * again.
   */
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
      // Only the lowest id writes the config. All voters ask, because any of them may have lost its
      // storage.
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

  /**
   * Returns an initial voter if it has completed the previous step and can take the next, or
   * `null`.
   */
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

  /** `founders` must be sorted by id. */
  #writeInitialConfig(founders: readonly Voter[]): void {
    const { view, durable } = this.#parts;
    const { random } = view.options;
    // Distinguishes this voter group from any bootstrapped separately.
    const group = `${random()} ${random()}`;
    const voters = founders.map(({ id, storageId }) => ({ id, storageId }));
    durable.adoptConfig(group, { epoch: 0, version: 1, voters });
  }

  /**
   * Whether it is safe to assume that no config exists. An earlier leader suggests that this node
   * lost its storage, so members get time to report their config.
   */
  #isAlone(now: number): boolean {
    if (!this.#parts.view.claim) return true;
    this.#askedSince ??= now;
    return now >= this.#askedSince + ANSWER_MS;
  }

  /** Builds a message with the stored config, or just the storage id if there is no config. */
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

/** Requests are repeated because voters start at different times and messages can be lost. */
const RETRY_MS = 500;
/** Members admit and answer a restarted node within about two seconds. */
const ANSWER_MS = 3000;
