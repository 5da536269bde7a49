// Locates the external programs that tests and benchmarks start.
import { existsSync } from 'node:fs';
import path from 'node:path';
import { command } from './command.mjs';

/** A browser's first start can be slow. */
const PROBE_TIMEOUT_MS = 20_000;

export class Program {
  #places;
  #probeFlag;

  /**
   * @param {object} options
   * @param {string} options.name
   * @param {string} options.variable The environment variable that overrides its path.
   * @param {string[]} [options.packages] The Debian packages that provide it.
   * @param {() => string[]} [options.places] Absolute paths, or names to look up in PATH.
   * @param {string} [options.probeFlag] A flag that makes it exit successfully right away.
   * @param {string} [options.download] A command that installs it on any system.
   */
  constructor(options) {
    const { name } = options;
    this.name = name;
    this.variable = options.variable;
    this.packages = options.packages ?? [name];
    this.download = options.download;
    this.#places = options.places ?? (() => [name]);
    this.#probeFlag = options.probeFlag ?? '--version';
  }

  /** Returns the path of a working executable, or `undefined`. */
  async find() {
    const places = [process.env[this.variable] ?? [], this.#places()].flat();
    for (const place of places.flatMap(pathsOf)) if (await this.#starts(place)) return place;
    return undefined;
  }

  /** Explains how to install the program. */
  get advice() {
    const elsewhere = this.download ? `; elsewhere: \`${this.download}\`` : '';
    return (
      `${this.name} was not found. Install it (Debian: \`apt-get install ` +
      `${this.packages.join(' ')}\`${elsewhere}), or set ${this.variable} to its path.`
    );
  }

  /** An existing file may still lack its libraries, or be an installer stub. */
  async #starts(place) {
    // Chrome for Windows opens a window instead of printing its version.
    if (process.platform === 'win32') return true;
    const options = { limitMs: PROBE_TIMEOUT_MS, quiet: true };
    return (await command(place, [this.#probeFlag], options)).code === 0;
  }
}

/** Locates the programs, and rejects with installation advice if any is missing. */
export async function provide(...programs) {
  const missing = await findMissing(programs);
  if (missing.length > 0) throw new Error(missing.map(({ advice }) => advice).join('\n'));
}

/** Returns the missing programs, and exports the paths of the others to child processes. */
export async function findMissing(programs) {
  const found = await Promise.all(programs.map((program) => program.find()));
  for (const [index, { variable }] of programs.entries()) {
    if (found[index]) process.env[variable] = found[index];
  }
  return programs.filter((_, index) => !found[index]);
}

function pathsOf(place) {
  const folders = path.isAbsolute(place) ? [''] : (process.env.PATH ?? '').split(path.delimiter);
  const suffix = process.platform === 'win32' && !path.isAbsolute(place) ? '.exe' : '';
  return folders
    .map((folder) => path.join(folder, place + suffix))
    .filter((file) => existsSync(file));
}
