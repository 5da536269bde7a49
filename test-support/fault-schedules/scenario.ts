import { views } from './script.ts';
import { Story } from './story.ts';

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
  #story: Story | null = null;
  #seenCount = 1;

  async play(block: string): Promise<string> {
    if (block.startsWith('#')) return block;
    const [commands = ''] = block.split(/^----$/m);
    const shown: string[] = [];
    for (const command of commands.trim().split('\n')) {
      if (this.#story === null) this.#story = new Story(command);
      else if (command === 'show') shown.push(...this.#news(), ...views(this.#story.sim));
      else if (command === 'forget') this.#news();
      else await this.#story.tell(command);
    }
    return [commands.trim(), '----', ...shown, ...this.#news()].join('\n');
  }

  /** Returns the node events since the previous call. */
  #news(): string[] {
    const lines = this.#story?.sim.trace().trimEnd().split('\n') ?? [];
    const news = lines.slice(this.#seenCount);
    this.#seenCount = lines.length;
    return news.filter((line) => !/^ *[\d.]+ {2}sim {2}/.test(line));
  }
}
