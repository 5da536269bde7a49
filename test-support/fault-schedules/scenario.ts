import { views } from './script.ts';
import { ScriptRunner } from './script-runner.ts';

/**
 * Runs a scenario and returns its text with the actual output filled in.
 *
 * A scenario starts with `#` comments, the first of which is its title. Blocks follow, separated by
 * blank lines. Each has commands, a `----` line, and the resulting events.
 *
 * `forget` discards the events so far, and `show` prints each node's view. Other commands go to a
 * `ScriptRunner`, beginning with `start`. By default messages take 10 ms and there is no jitter, so
 * timings are easy to verify by hand.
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
  #seenCount = 1;

  async play(block: string): Promise<string> {
    if (block.startsWith('#')) return block;
    const [commands = ''] = block.split(/^----$/m);
    const shown: string[] = [];
    for (const command of commands.trim().split('\n')) {
      if (this.#runner === null) this.#runner = new ScriptRunner(command);
      else if (command === 'show') shown.push(...this.#takeEvents(), ...views(this.#runner.sim));
      else if (command === 'forget') this.#takeEvents();
      else await this.#runner.execute(command);
    }
    return [commands.trim(), '----', ...shown, ...this.#takeEvents()].join('\n');
  }

  /** Returns the node events since the previous call. */
  #takeEvents(): string[] {
    const lines = this.#runner?.sim.trace().trimEnd().split('\n') ?? [];
    const events = lines.slice(this.#seenCount);
    this.#seenCount = lines.length;
    return events.filter((line) => !/^ *[\d.]+ {2}sim {2}/.test(line));
  }
}
