import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { expect } from 'vitest';

/** Matches the refusal of a newer release's data, which must not advise deleting it. */
export const NEWER = {
  code: 'outdated-version',
  message: expect.stringMatching(/^(?!.*(damaged|delete)).*newer release of Doyen/i),
};

/** The files in a folder and its subfolders, by name. */
export function filesIn(folder: string): Record<string, string> {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return Object.fromEntries(
    names
      .filter((name) => statSync(path.join(folder, name)).isFile())
      .map((name) => [name, readFileSync(path.join(folder, name), 'latin1')]),
  );
}
