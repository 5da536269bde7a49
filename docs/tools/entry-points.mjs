import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../../test-support/programs/workspace.mjs';

/** The import specifier and source file of every public entry point, from the `exports` maps. */
export const ENTRY_POINTS = readdirSync(path.join(root, 'packages'))
  .filter((name) => !name.startsWith('.'))
  .flatMap((folder) => {
    const inside = path.join(root, 'packages', folder);
    const { name, exports } = JSON.parse(readFileSync(path.join(inside, 'package.json'), 'utf8'));
    return Object.keys(exports)
      .filter((key) => !key.startsWith('./internal') && exports[key]['doyen-source'])
      .sort()
      .map((key) => ({
        name: path.posix.join(name, key),
        file: path.join(inside, exports[key]['doyen-source']).replaceAll('\\', '/'),
      }));
  });
