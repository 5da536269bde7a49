import { assertOrder, describeEvents, traceEvents } from './scenario-events.ts';
import { views } from './script.ts';
import { ScriptRunner } from './script-runner.ts';

/**
 * Runs a scenario and returns its text with the actual output filled in.
 *
 * A scenario starts with `#` comments, the first of which is its title. Blocks follow, separated by
 * blank lines. Each has commands, a `----` line, and the resulting events (see `describeEvents`).
 *
 * `forget` discards the events so far, `show` prints each node's view, and `assert` checks an order
 * or a delay (see `assertOrder`). Other commands go to a `ScriptRunner`, beginning with `start`. By
 * default messages take 10 ms and there is no jitter.
 */
export async function playScenario(text: string): Promise<string> {
  const [header = '', ...blocks] = text.trim().split(/\n\n+/);
  const player = new Player();
  const played = [header];
  for (const block of blocks) played.push(await player.play(block));
  return `${played.join('\n\n')}\n`;
}

class Player {
  #runner: ScriptRunner | null = null;
  #seenCount = 0;

  async play(block: string): Promise<string> {
    if (block.startsWith('#')) return block;
    const [commands = ''] = block.split(/^----$/m);
    const shown: string[] = [];
    for (const command of commands.trim().split('\n')) {
      if (this.#runner === null) this.#runner = new ScriptRunner(command);
      else if (command === 'show') shown.push(...this.#takeEvents(), ...views(this.#runner.sim));
      else if (command === 'forget') this.#takeEvents();
      else if (command.startsWith('assert ')) assertOrder(this.#runner.sim, command);
      else await this.#runner.execute(command);
    }
    return [commands.trim(), '----', ...shown, ...this.#takeEvents()].join('\n');
  }

  /** Describes the events since the previous call. */
  #takeEvents(): string[] {
    const all = this.#runner ? traceEvents(this.#runner.sim) : [];
    const events = all.slice(this.#seenCount);
    this.#seenCount = all.length;
    return describeEvents(events);
  }
}
